// Faults of a node's surroundings, loaded with LD_PRELOAD. Files in the folder FAULTS control them:
//
//   setenv   if it exists at the start, the library changes the environment, as profilers do
//   clock    seconds to add to the time of day
//   hang     the name of a thread, which blocks for as long as the file exists
#define _GNU_SOURCE
#include <fcntl.h>
#include <poll.h>
#include <pthread.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/epoll.h>
#include <sys/syscall.h>
#include <time.h>
#include <unistd.h>

enum { TEXT_BYTES = 32 };

static int read_fault(const char *name, char text[TEXT_BYTES]) {
    char path[256];
    snprintf(path, sizeof path, "%s/%s", getenv("FAULTS"), name);
    memset(text, 0, TEXT_BYTES);
    const int file = open(path, O_RDONLY | O_CLOEXEC);
    if (file < 0) return 0;
    const int is_read = read(file, text, TEXT_BYTES - 1) >= 0;
    close(file);
    return is_read;
}

__attribute__((constructor)) static void change_environment(void) {
    char text[TEXT_BYTES];
    if (read_fault("setenv", text)) setenv("PRELOADED", "1", 1);
}

int clock_gettime(clockid_t clock, struct timespec *now) {
    char text[TEXT_BYTES];
    const long offset = clock == CLOCK_REALTIME && read_fault("clock", text) ? atol(text) : 0;
    const int result = syscall(SYS_clock_gettime, clock, now);
    now->tv_sec += offset;
    return result;
}

time_t time(time_t *result) {
    struct timespec now;
    clock_gettime(CLOCK_REALTIME, &now);
    if (result) *result = now.tv_sec;
    return now.tv_sec;
}

int epoll_wait(int epoll, struct epoll_event *events, int count, int timeout) {
    char own[TEXT_BYTES], hanging[TEXT_BYTES];
    pthread_getname_np(pthread_self(), own, sizeof own);
    while (read_fault("hang", hanging) && strcmp(own, hanging) == 0) poll(NULL, 0, 20);
    return epoll_pwait(epoll, events, count, timeout, NULL);
}
