// Preloaded into a node under callgrind. For each byte on the standard input, which is a socket, it writes
// the counts since the previous byte to a file and answers. callgrind_control would need ptrace for that.
#include <pthread.h>
#include <signal.h>
#include <unistd.h>
#include <valgrind/callgrind.h>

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
