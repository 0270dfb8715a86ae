// Hides the time of birth of all files, as an older kernel does on NFS, when it is loaded with LD_PRELOAD.
#define _GNU_SOURCE
#include <dlfcn.h>
#include <sys/stat.h>

int statx(int folder, const char *path, int flags, unsigned mask, struct statx *status) {
    int (*real)(int, const char *, int, unsigned, struct statx *) = dlsym(RTLD_NEXT, "statx");
    const int result = real(folder, path, flags, mask, status);
    status->stx_mask &= ~STATX_BTIME;
    return result;
}
