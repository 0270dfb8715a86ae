#define _GNU_SOURCE
#include "CKernel.h"

#include <errno.h>
#include <signal.h>
#include <spawn.h>
#include <sys/mman.h>
#include <sys/wait.h>
#include <unistd.h>

static int spawn(pid_t *process, const char *program, char *const *arguments, char *const *environment,
                 int input) {
    if (setsid() < 0 || dup2(input, STDIN_FILENO) < 0) return errno;
    closefrom(STDERR_FILENO + 1);
    sigset_t none, all;
    sigemptyset(&none);
    sigfillset(&all);
    posix_spawnattr_t attributes;
    posix_spawnattr_init(&attributes);
    posix_spawnattr_setsigmask(&attributes, &none);
    posix_spawnattr_setsigdefault(&attributes, &all);
    posix_spawnattr_setflags(&attributes, POSIX_SPAWN_SETSIGMASK | POSIX_SPAWN_SETSIGDEF);
    return posix_spawn(process, program, NULL, &attributes, arguments, environment);
}

int hokmd_spawn_detached(const char *program, char *const *arguments, char *const *environment, int input,
                         int *process, int *group) {
    pid_t *shared = mmap(NULL, sizeof *shared, PROT_READ | PROT_WRITE, MAP_SHARED | MAP_ANONYMOUS, -1, 0);
    if (shared == MAP_FAILED) return errno;
    *group = _Fork();
    if (*group == 0) _exit(spawn(shared, program, arguments, environment, input));
    int error = errno;
    if (*group > 0) {
        siginfo_t end = {0};
        while (waitid(P_PID, *group, &end, WEXITED | WNOWAIT) < 0 && errno == EINTR) {}
        error = end.si_code == CLD_EXITED ? end.si_status : ECHILD;
        if (error) waitpid(*group, NULL, 0);
    }
    *process = *shared;
    munmap(shared, sizeof *shared);
    return error;
}

void hokmd_spawn_close_from(void *actions, int first) {
    posix_spawn_file_actions_addclosefrom_np(actions, first);
}
