// Makes a bad release of any build of hokmd, when it is loaded with LD_PRELOAD. A server compresses a
// room's state for each commit, so the fault shows only when the server has rooms.
#define _GNU_SOURCE
#include <dlfcn.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

enum { COMMITS_BEFORE_CRASH = 20, DELAY_MICROSECONDS = 60000 };

int LZ4_compressBound(int size) {
    static int commits;
    const char *fault = getenv("FAULT");
    if (strcmp(fault, "slow") == 0) usleep(DELAY_MICROSECONDS);
    if (strcmp(fault, "crash") == 0 && ++commits > COMMITS_BEFORE_CRASH) _exit(1);
    int (*real)(int) = dlsym(RTLD_NEXT, "LZ4_compressBound");
    return real(size);
}
