#include "nodes/supervisor/tasks/terminal.h"

#define ENDS_LINE 0x100
#define END_OF_FILE (ENDS_LINE | 0x200)
#define CONTROL_BIT 0x40
#define BAUD 38400

void typing_begin(struct terminal *terminal)
{
    terminal->modes = (struct termios2){
        .c_iflag = ICRNL | IXON,
        .c_oflag = OPOST | ONLCR,
        .c_cflag = B38400 | CS8 | CREAD,
        .c_lflag = ISIG | ICANON | ECHO | ECHOE | ECHOK | ECHOCTL | ECHOKE | IEXTEN,
        .c_cc = {CINTR, CQUIT, CERASE, CKILL, CEOF, CTIME, CMIN, 0, CSTART, CSTOP, CSUSP, CEOL,
                 CREPRINT, CDISCARD, CWERASE, CLNEXT},
        .c_ispeed = BAUD,
        .c_ospeed = BAUD};
}

static bool has(const struct terminal *terminal, tcflag_t local_mode)
{
    return terminal->modes.c_lflag & local_mode;
}

static bool is_key(const struct terminal *terminal, uint8_t character, int key)
{
    return character && terminal->modes.c_cc[key] == character;
}

void typing_set_modes(struct terminal *terminal, const struct termios2 *modes)
{
    if (!has(terminal, ICANON) && modes->c_lflag & ICANON && terminal->typed_count) {
        terminal->typed[terminal->typed_count - 1] |= ENDS_LINE;
    }
    terminal->modes = *modes;
}

size_t typing_ready(const struct terminal *terminal)
{
    size_t count = terminal->typed_count;
    while (has(terminal, ICANON) && count > 0 && !(terminal->typed[count - 1] & ENDS_LINE)) {
        count--;
    }
    return count;
}

/* A line that is too long loses characters, but can still be ended. */
bool typing_has_room(const struct terminal *terminal)
{
    return terminal->typed_count < TYPED_MAX - 1 || typing_ready(terminal) == 0;
}

void typing_show(struct terminal *terminal, uint8_t character)
{
    const tcflag_t modes = terminal->modes.c_oflag & OPOST ? terminal->modes.c_oflag : 0;
    if (bytes_size(&terminal->shown) < SHOWN_BYTES_MAX) {
        bytes_append(&terminal->shown, "\r", character == '\n' && modes & ONLCR);
        character = character == '\r' && modes & OCRNL ? '\n' : character;
        bytes_append(&terminal->shown, &character, 1);
    }
}

static void echo(struct terminal *terminal, uint8_t character)
{
    const bool is_control =
        (character < ' ' && character != '\n' && character != '\t') || character == CERASE;
    if (has(terminal, ECHO) && is_control && has(terminal, ECHOCTL)) {
        typing_show(terminal, '^');
        typing_show(terminal, character ^ CONTROL_BIT);
    } else if (has(terminal, ECHO) ||
               (character == '\n' && has(terminal, ECHONL) && has(terminal, ICANON))) {
        typing_show(terminal, character);
    }
}

static bool raises(struct terminal *terminal, uint8_t character)
{
    const int number = is_key(terminal, character, VINTR)   ? SIGINT
                       : is_key(terminal, character, VQUIT) ? SIGQUIT
                       : is_key(terminal, character, VSUSP) ? SIGTSTP
                                                            : 0;
    if (number) {
        terminal->raised |= SIGNAL_BIT(number);
        terminal->typed_count = has(terminal, NOFLSH) ? terminal->typed_count : 0;
        echo(terminal, character);
    }
    return number != 0;
}

static bool erases(struct terminal *terminal, uint8_t character)
{
    const bool one = is_key(terminal, character, VERASE);
    const bool word = has(terminal, IEXTEN) && is_key(terminal, character, VWERASE);
    if (!one && !word && !is_key(terminal, character, VKILL)) {
        return false;
    }
    for (const size_t begin = typing_ready(terminal); terminal->typed_count > begin;) {
        const size_t at = --terminal->typed_count;
        for (const char *each = "\b \b"; *each && has(terminal, ECHO); each++) {
            typing_show(terminal, (uint8_t)*each);
        }
        if (one ||
            (word && at > 0 && terminal->typed[at] != ' ' && terminal->typed[at - 1] == ' ')) {
            break;
        }
    }
    return true;
}

void typing_type(struct terminal *terminal, uint8_t character)
{
    const tcflag_t modes = terminal->modes.c_iflag;
    const bool by_lines = has(terminal, ICANON);
    character &= modes & ISTRIP ? INT8_MAX : UINT8_MAX;
    if ((has(terminal, ISIG) && raises(terminal, character)) ||
        (character == '\r' && modes & IGNCR) || (by_lines && erases(terminal, character))) {
        return;
    }
    character = character == '\r' && modes & ICRNL   ? '\n'
                : character == '\n' && modes & INLCR ? '\r'
                                                     : character;
    if (by_lines && is_key(terminal, character, VEOF)) {
        terminal->typed[terminal->typed_count++] = END_OF_FILE;
        return;
    }
    const bool ends = by_lines && (character == '\n' || is_key(terminal, character, VEOL) ||
                                   is_key(terminal, character, VEOL2));
    if (ends || terminal->typed_count < TYPED_MAX - 1) {
        terminal->typed[terminal->typed_count++] = character | (ends ? ENDS_LINE : 0);
    }
    echo(terminal, character);
}

size_t typing_take(struct terminal *terminal, uint8_t *data, size_t size_bytes)
{
    const size_t ready = typing_ready(terminal);
    size_t taken = 0;
    size_t count = 0;
    while (taken < ready && (count < size_bytes || terminal->typed[taken] == END_OF_FILE)) {
        const uint16_t each = terminal->typed[taken++];
        if (each != END_OF_FILE) {
            data[count++] = (uint8_t)each;
        }
        if (each & ENDS_LINE && has(terminal, ICANON)) {
            break;
        }
    }
    terminal->typed_count -= taken;
    memmove(terminal->typed, terminal->typed + taken,
            terminal->typed_count * sizeof *terminal->typed);
    return count;
}
