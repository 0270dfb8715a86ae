#define _GNU_SOURCE
#include "CKernel.h"

#include <errno.h>
#include <fcntl.h>
#include <malloc.h>
#include <sched.h>
#include <sys/auxv.h>
#include <sys/mman.h>
#include <sys/prctl.h>
#include <sys/random.h>
#include <sys/resource.h>
#include <sys/stat.h>
#include <sys/sysinfo.h>
#include <sys/timex.h>
#include <unistd.h>

void hokmd_set_heap_threshold(int bytes) {
    mallopt(M_MMAP_THRESHOLD, bytes);
    mallopt(M_TRIM_THRESHOLD, 2 * bytes);
}

void hokmd_trim_heap(void) { malloc_trim(0); }

int hokmd_forbid_dumps(void) {
    const struct rlimit none = {0, 0};
    return setrlimit(RLIMIT_CORE, &none);
}

int hokmd_hide_memory(void) {
    return prctl(PR_SET_DUMPABLE, 0, 0, 0, 0);
}

int hokmd_file_identity(int folder, const char *name, unsigned long long *birth, unsigned long long *inode) {
    struct statx status;
    if (statx(folder, name, AT_SYMLINK_NOFOLLOW, STATX_BTIME | STATX_INO, &status) != 0) return -1;
    *birth = status.stx_mask & STATX_BTIME ? status.stx_btime.tv_sec * 1000000000ULL + status.stx_btime.tv_nsec : 0;
    *inode = status.stx_ino;
    return 0;
}

double hokmd_memory_bytes(void) {
    struct sysinfo info;
    return sysinfo(&info) == 0 ? (double)info.totalram * info.mem_unit : 0;
}

int hokmd_cores(void) {
    /* The kernel refuses a set that is smaller than its own, and a machine may have more than 1,024. */
    for (int cores = 1024; cores <= 1 << 20; cores *= 2) {
        cpu_set_t *set = CPU_ALLOC(cores);
        if (!set) return 0;
        const size_t size = CPU_ALLOC_SIZE(cores);
        const int failed = sched_getaffinity(0, size, set) != 0;
        const int error = errno;
        const int count = failed ? 0 : CPU_COUNT_S(size, set);
        CPU_FREE(set);
        if (!failed || error != EINVAL) return count;
    }
    return 0;
}

int hokmd_clock_is_synchronised(void) {
    struct timex state = {.modes = 0};
    if (adjtimex(&state) < 0) return -1;
    return (state.status & STA_UNSYNC) ? 0 : 1;
}

int hokmd_entropy_is_ready(void) {
    unsigned char byte;
    return getrandom(&byte, 1, GRND_NONBLOCK) == 1;
}

int hokmd_may_lock_memory(long bytes) {
    void *memory = mmap(NULL, bytes, PROT_READ | PROT_WRITE, MAP_PRIVATE | MAP_ANONYMOUS, -1, 0);
    if (memory == MAP_FAILED) return 0;
    const int is_locked = mlock(memory, bytes) == 0;
    munmap(memory, bytes);
    return is_locked;
}

static char *const *arguments;

/* glibc passes the arguments of main to each constructor. */
__attribute__((constructor)) static void keep_arguments(int count, char **words) {
    (void)count;
    arguments = words;
}

char *const *hokmd_arguments(void) {
    return arguments;
}

const char *const *hokmd_environment(void) {
    return (const char *const *)environ;
}

const char *hokmd_program_path(void) {
    return (const char *)getauxval(AT_EXECFN);
}
