/*
 * A library for LD_PRELOAD that gives a process a wrong clock and a slow disk. The file in OMNISQL_TEST_MACHINE has the two values, and a test
 * changes them while the process runs. The functions take no lock and open no file, because PostgreSQL reads the clock in signal handlers.
 */
#define _GNU_SOURCE
#include <dlfcn.h>
#include <errno.h>
#include <fcntl.h>
#include <stdint.h>
#include <stdlib.h>
#include <sys/mman.h>
#include <sys/syscall.h>
#include <sys/time.h>
#include <time.h>
#include <unistd.h>

struct faults {
    int64_t clock_offset_seconds;
    int64_t flush_millis;
};

static const struct faults no_faults;
static const volatile struct faults *faults = &no_faults;
static int (*libc_clock_gettime)(clockid_t, struct timespec *);

[[gnu::constructor]] static void map_faults() {
    const char *path = getenv("OMNISQL_TEST_MACHINE");
    int file = path == nullptr ? -1 : open(path, O_RDONLY);
    void *mapped = mmap(nullptr, sizeof no_faults, PROT_READ, MAP_SHARED, file, 0);
    if (mapped == MAP_FAILED) {
        abort(); /* The test would pass without its faults. */
    }
    close(file);
    faults = mapped;
    libc_clock_gettime = dlsym(RTLD_NEXT, "clock_gettime");
}

int clock_gettime(clockid_t clock, struct timespec *value) {
    /* Constructors of other libraries can run before this one's. */
    int status = libc_clock_gettime == nullptr ? syscall(SYS_clock_gettime, clock, value) : libc_clock_gettime(clock, value);
    if (status == 0 && (clock == CLOCK_REALTIME || clock == CLOCK_REALTIME_COARSE)) {
        value->tv_sec += faults->clock_offset_seconds;
    }
    return status;
}

int gettimeofday(struct timeval *value, void *) {
    struct timespec now;
    int status = clock_gettime(CLOCK_REALTIME, &now);
    TIMESPEC_TO_TIMEVAL(value, &now);
    return status;
}

time_t time(time_t *copy) {
    struct timespec now;
    clock_gettime(CLOCK_REALTIME, &now);
    return copy == nullptr ? now.tv_sec : (*copy = now.tv_sec);
}

static int flush(long call, int file) {
    int64_t millis = faults->flush_millis;
    struct timespec rest = {.tv_sec = millis / 1000, .tv_nsec = millis % 1000 * 1000 * 1000};
    while (millis > 0 && nanosleep(&rest, &rest) != 0 && errno == EINTR) {
    }
    return syscall(call, file);
}

int fsync(int file) {
    return flush(SYS_fsync, file);
}

int fdatasync(int file) {
    return flush(SYS_fdatasync, file);
}
