#ifndef HOKMD_CEPOLL_H
#define HOKMD_CEPOLL_H

/* The system calls of an event loop, which Glibc's Swift module leaves out. They return -1 and set errno
   when they fail. New descriptors do not block and are closed on exec. */

typedef struct {
    unsigned events;
    unsigned long long token;
} hokmd_epoll_event;

#define HOKMD_EPOLL_EVENTS_MAX 256

int hokmd_epoll_create(void);
int hokmd_epoll_add(int epoll, int descriptor, unsigned events, unsigned long long token);
int hokmd_epoll_change(int epoll, int descriptor, unsigned events, unsigned long long token);
int hokmd_epoll_remove(int epoll, int descriptor);

/* `events` has room for HOKMD_EPOLL_EVENTS_MAX. Returns their number. */
int hokmd_epoll_wait(int epoll, hokmd_epoll_event *events, int milliseconds);

int hokmd_eventfd(void);
int hokmd_timerfd(void);

/* The descriptor becomes readable at this time of the monotonic clock, which must not be 0. */
int hokmd_timerfd_set(int timer, unsigned long long nanoseconds);

/* Blocks until CLOCK_MONOTONIC has this time. */
void hokmd_sleep_until(unsigned long long nanoseconds);

/* `peer` is a sockaddr_storage. */
int hokmd_accept(int listener, void *peer);

void hokmd_name_thread(const char *name);

#endif
