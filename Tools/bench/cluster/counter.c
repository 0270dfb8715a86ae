// Preloaded into a node under callgrind. For each byte on the standard input, which is a socket, it writes
// the counts since the previous byte to a file and answers. callgrind_control would need ptrace for that.
#include <pthread.h>
#include <signal.h>
#include <sys/syscall.h>
#include <sys/timerfd.h>
#include <time.h>
#include <unistd.h>
#include <valgrind/callgrind.h>

// Postpones the timers of the node's event loops to the next half second, unless they are nearly due. On a busy
// machine a loop measures its delay every 20 ms, so no sample would be free of that work.
int timerfd_settime(int timer, int flags, const struct itimerspec *wanted, struct itimerspec *previous) {
    struct itimerspec time = *wanted;
    struct timespec now, due = wanted->it_value;
    clock_gettime(CLOCK_MONOTONIC, &now);
    double seconds = (due.tv_sec - now.tv_sec) + (due.tv_nsec - now.tv_nsec) / 1e9;
    if ((flags & TFD_TIMER_ABSTIME) && seconds > 0.005) {
        time.it_value.tv_nsec = due.tv_nsec < 500000000 ? 499999999 : 999999999;
    }
    return syscall(SYS_timerfd_settime, timer, flags, &time, previous);
}

static void *serve(void *unused) {
    for (char byte; read(STDIN_FILENO, &byte, 1) == 1;) {
        CALLGRIND_START_INSTRUMENTATION;
        CALLGRIND_DUMP_STATS;
        if (write(STDIN_FILENO, &byte, 1) != 1) break;
    }
    return unused;
}

__attribute__((constructor)) static void start(void) {
    if (!RUNNING_ON_VALGRIND) return;
    // Signals are for the node's own threads.
    sigset_t all, previous;
    sigfillset(&all);
    pthread_sigmask(SIG_SETMASK, &all, &previous);
    pthread_t thread;
    pthread_create(&thread, NULL, serve, NULL);
    pthread_sigmask(SIG_SETMASK, &previous, NULL);
}
