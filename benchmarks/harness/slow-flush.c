/*
 * A library for LD_PRELOAD. It makes each fsync and fdatasync of a database take longer, to simulate a disk behind a network. The file
 * FLUSH_MICROS_FILE has the microseconds as text. It may be overwritten, but not truncated, while the database runs.
 */
#define _GNU_SOURCE
#include <dlfcn.h>
#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/mman.h>
#include <time.h>
#include <unistd.h>

static int (*real_fsync)(int);
static int (*real_fdatasync)(int);
static const char *micros_text;

[[gnu::constructor]] static void begin() {
    const char *path = getenv("FLUSH_MICROS_FILE");
    int file = path == nullptr ? -1 : open(path, O_RDONLY);
    micros_text = mmap(nullptr, getpagesize(), PROT_READ, MAP_SHARED, file, 0);
    if (micros_text == MAP_FAILED) {
        fputs("slow-flush: FLUSH_MICROS_FILE must name a readable file\n", stderr);
        exit(EXIT_FAILURE);
    }
    close(file);
    real_fsync = (int (*)(int)) dlsym(RTLD_NEXT, "fsync");
    real_fdatasync = (int (*)(int)) dlsym(RTLD_NEXT, "fdatasync");
}

/* A signal would not shorten a real flush either. */
static int delayed(int result) {
    long micros = atol(micros_text);
    struct timespec left = {micros / 1000000, micros % 1000000 * 1000};
    while (micros > 0 && clock_nanosleep(CLOCK_MONOTONIC, 0, &left, &left) == EINTR) {
    }
    return result;
}

int fsync(int file) { return delayed(real_fsync(file)); }

int fdatasync(int file) { return delayed(real_fdatasync(file)); }
