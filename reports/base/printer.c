#include "reports/base/printer.h"

#include <errno.h>
#include <fcntl.h>
#include <stdint.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

struct printer {
    int fd;
    bool colours;
    unsigned char half; /* 0xc2, which may begin a control character, or 0xff, a colour; or 0. */
};

static const char *const colours[] = {"", "\033[0m", "\033[1m", "\033[31m", "\033[32m", "\033[33m"};

enum { COLOURS = sizeof colours / sizeof *colours, ESCAPE_BYTES = 6, CHUNK_BYTES = 1024 };

/* Convert a byte to its printed form. Returns the number of bytes. */
static size_t print_byte(struct printer *printer, unsigned char byte, char *text)
{
    const unsigned char half = printer->half;
    if (half) {
        printer->half = 0;
        if (half == 0xc2 && byte >= 0x80 && byte < 0xa0) {
            return (size_t)sprintf(text, "\\u%04x", byte);
        }
        if (half == 0xff && byte > 0 && byte < COLOURS) {
            const char *colour = printer->colours ? colours[byte] : "";
            memcpy(text, colour, strlen(colour));
            return strlen(colour);
        }
        text[0] = (char)half;
        return 1 + print_byte(printer, byte, text + 1);
    }
    if (byte == 0xc2 || byte == 0xff) {
        printer->half = byte;
        return 0;
    }
    if ((byte < ' ' && byte != '\n' && byte != '\t') || byte == 0x7f) {
        return (size_t)sprintf(text, "\\u%04x", byte);
    }
    text[0] = (char)byte;
    return 1;
}

bool printer_write(int fd, const void *bytes, size_t size)
{
    const char *text = bytes;
    while (size > 0) {
        const ssize_t written = write(fd, text, size);
        if (written < 0 && errno == EINTR) {
            continue;
        }
        if (written <= 0) {
            return false;
        }
        text += written;
        size -= (size_t)written;
    }
    return true;
}

static ssize_t print(void *context, const char *bytes, size_t size)
{
    struct printer *printer = context;
    char text[CHUNK_BYTES + 2 * ESCAPE_BYTES];
    size_t used = 0;
    for (size_t i = 0; i < size; i++) {
        used += print_byte(printer, (unsigned char)bytes[i], text + used);
        /* It is no error if the reader, such as `head`, has closed the pipe. */
        if ((used >= CHUNK_BYTES || i + 1 == size) && !printer_write(printer->fd, text, used) &&
            errno != EPIPE) {
            return 0;
        }
        used = used >= CHUNK_BYTES ? 0 : used;
    }
    return (ssize_t)size;
}

static void replace(FILE **stream, struct printer *printer, int fd)
{
    const cookie_io_functions_t functions = {.write = print};
    const char *no_colour = getenv("NO_COLOR");
    const bool terminal = isatty(fd);
    *printer = (struct printer){.fd = fd, .colours = terminal && !(no_colour && *no_colour)};
    FILE *checked = fopencookie(printer, "w", functions);
    if (checked) {
        (void)setvbuf(checked, NULL,
                      fd == STDERR_FILENO ? _IONBF
                      : terminal          ? _IOLBF
                                          : _IOFBF,
                      BUFSIZ);
        (void)fflush(*stream);
        *stream = checked;
    }
}

/* If a standard stream is closed, as after `>&-`, the next opened file would get its descriptor,
 * and printed text would be written to that file. */
static void fill_gaps(void)
{
    int fd;
    while ((fd = open("/dev/null", O_RDONLY | O_CLOEXEC)) >= 0 && fd <= STDERR_FILENO) {
    }
    (void)close(fd);
}

void printer_start(void)
{
    fill_gaps();
    static struct printer out;
    static struct printer err;
    replace(&stdout, &out, STDOUT_FILENO);
    replace(&stderr, &err, STDERR_FILENO);
}
