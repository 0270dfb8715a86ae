#define _GNU_SOURCE
#include "CEpoll.h"

#include <errno.h>
#include <stddef.h>
#include <sys/epoll.h>
#include <sys/eventfd.h>
#include <sys/prctl.h>
#include <sys/socket.h>
#include <sys/timerfd.h>
#include <time.h>

int hokmd_epoll_create(void) {
    return epoll_create1(EPOLL_CLOEXEC);
}

int hokmd_epoll_add(int epoll, int descriptor, unsigned events, unsigned long long token) {
    return epoll_ctl(epoll, EPOLL_CTL_ADD, descriptor, &(struct epoll_event){events, {.u64 = token}});
}

int hokmd_epoll_change(int epoll, int descriptor, unsigned events, unsigned long long token) {
    return epoll_ctl(epoll, EPOLL_CTL_MOD, descriptor, &(struct epoll_event){events, {.u64 = token}});
}

int hokmd_epoll_remove(int epoll, int descriptor) {
    return epoll_ctl(epoll, EPOLL_CTL_DEL, descriptor, NULL);
}

int hokmd_epoll_wait(int epoll, hokmd_epoll_event *events, int milliseconds) {
    /* The kernel's type is packed on some architectures only. */
    struct epoll_event ready[HOKMD_EPOLL_EVENTS_MAX];
    const int count = epoll_wait(epoll, ready, HOKMD_EPOLL_EVENTS_MAX, milliseconds);
    for (int index = 0; index < count; index++) {
        events[index] = (hokmd_epoll_event){ready[index].events, ready[index].data.u64};
    }
    return count;
}

int hokmd_eventfd(void) {
    return eventfd(0, EFD_CLOEXEC | EFD_NONBLOCK);
}

int hokmd_timerfd(void) {
    return timerfd_create(CLOCK_MONOTONIC, TFD_CLOEXEC | TFD_NONBLOCK);
}

int hokmd_timerfd_set(int timer, unsigned long long nanoseconds) {
    const struct itimerspec time = {.it_value = {nanoseconds / 1000000000, nanoseconds % 1000000000}};
    return timerfd_settime(timer, TFD_TIMER_ABSTIME, &time, NULL);
}

void hokmd_sleep_until(unsigned long long nanoseconds) {
    const struct timespec time = {nanoseconds / 1000000000, nanoseconds % 1000000000};
    while (clock_nanosleep(CLOCK_MONOTONIC, TIMER_ABSTIME, &time, NULL) == EINTR) continue;
}

int hokmd_accept(int listener, void *peer) {
    socklen_t bytes = sizeof(struct sockaddr_storage);
    return accept4(listener, (struct sockaddr *)peer, &bytes, SOCK_CLOEXEC | SOCK_NONBLOCK);
}

void hokmd_name_thread(const char *name) {
    prctl(PR_SET_NAME, name, 0, 0, 0);
}
