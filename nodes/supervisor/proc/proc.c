/* Serves the tables of proc.h. An inode is made when a program looks for it, and its path alone
 * says what it shows. */
#include "nodes/supervisor/proc/proc.h"

#define DIGITS_MAX 9
#define WRITE_BYTES_MAX 64

static const struct generator folders, links, texts;

static const struct proc_row *next_row(const struct proc_row *row)
{
    const bool of_process = strncmp(row->path, "/proc/N/", strlen("/proc/N/")) == 0;
    return row[1].path ? row + 1 : of_process ? proc_machine_rows : NULL;
}

/* The rest of the row's path, if it lies at or below the pattern. */
static const char *rest_of(const struct proc_row *row, const char *pattern)
{
    const size_t length = strlen(pattern);
    const char *rest = strncmp(row->path, pattern, length) == 0 ? row->path + length : NULL;
    return rest && (!*rest || *rest == '/') ? rest : NULL;
}

/* The pattern has just got an 'N'. False: nothing has that number. */
static bool take_number(struct subject *s, int number)
{
    struct thread *named = thread_find(s->machine, number);
    if (strcmp(s->pattern, "/proc/N") == 0) {
        s->process = named ? named->process : process_find(s->machine, number);
        s->thread = named || !s->process ? named : s->process->first;
        return s->process;
    }
    if (s->process && strcmp(s->pattern, "/proc/N/task/N") == 0) {
        s->pattern[strlen("/proc/N")] = '\0';
        s->thread = named ? named : s->process->first;
        s->names_thread = true;
        return named ? named->process == s->process : number == s->process->id;
    }
    s->number = number;
    return s->process ? descriptor_file(s->process, number) != NULL
                      : (uint32_t)number < s->machine->cpus;
}

/* Go down by one name. False: Linux would not have it either. */
static bool descend(struct subject *s, const char *name)
{
    const size_t used = strlen(s->pattern);
    const char *prefix = strncmp(name, "cpu", strlen("cpu")) == 0 ? "cpu" : "";
    const char *digits = name + strlen(prefix);
    const size_t count = strspn(digits, "0123456789");
    const bool numbered =
        count > 0 && count <= DIGITS_MAX && !digits[count] && (*digits != '0' || count == 1);
    if (strchr(name, 'N') || (s->names_thread && strcmp(name, "task") == 0) ||
        used + strlen(name) + 1 >= sizeof s->pattern) {
        return false;
    }
    (void)snprintf(s->pattern + used, sizeof s->pattern - used, numbered ? "/%sN" : "/%s",
                   numbered ? prefix : name);
    return !numbered || take_number(s, (int)strtol(digits, NULL, 10));
}

static bool find_row(struct subject *s)
{
    for (s->row = proc_process_rows; s->row; s->row = next_row(s->row)) {
        const char *rest = rest_of(s->row, s->pattern);
        if (rest) {
            s->is_folder = *rest;
            return true;
        }
    }
    return false;
}

/* False: its subject is gone. */
static bool resolve(struct thread *t, const struct inode *inode, struct subject *s)
{
    char path[PATH_MAX];
    disk_path(inode, path);
    *s = (struct subject){.machine = t->machine, .caller = t};
    for (char *rest = path + 1; rest;) {
        if (!descend(s, strsep(&rest, "/"))) {
            return false;
        }
    }
    return find_row(s);
}

/* Replace `*text` by the content, and return its size. */
static size_t generate(const struct subject *s, char **text)
{
    size_t size_bytes;
    free(*text);
    FILE *out = open_memstream(text, &size_bytes);
    assert(out);
    if (s->row->print) {
        s->row->print(out, s);
    } else if (s->row->text) {
        say(out, "%s%s", s->row->text, s->row->is_link ? "" : "\n");
    }
    (void)fclose(out);
    return size_bytes;
}

/* ---- Folders and links ----------------------------------------------------------------------- */

static void remove_entry(struct disk *disk, struct inode *folder, const char *name)
{
    struct inode *old = folder ? disk_child(folder, name) : NULL;
    if (old) {
        disk_clear(disk, old);
        disk_set_entry(disk, folder, name, NULL);
    }
}

static void update_entry(struct subject s, struct inode *folder, const char *name)
{
    struct disk *disk = s.machine->disk;
    const bool is_possible = descend(&s, name);
    if (!is_possible || !find_row(&s) || (!s.is_folder && s.row->jump && !s.thread)) {
        if (is_possible && !s.row) {
            call_uses(s.caller, "%s", s.pattern);
        }
        remove_entry(disk, folder, name);
        return;
    }
    struct inode *inode = disk_child(folder, name);
    if (!inode) {
        inode = disk_new_inode(disk, s.is_folder      ? S_IFDIR | 0555
                                     : s.row->is_link ? S_IFLNK | 0777
                                                      : S_IFREG | (s.row->write ? 0644 : 0444));
        inode->generator = s.is_folder ? &folders : s.row->is_link ? &links : &texts;
        inode->target = S_ISLNK(inode->mode) ? disk_copy_text("") : NULL;
        disk_set_entry(disk, folder, name, inode);
    }
    inode->user = s.process ? s.process->user.id : 0;
    inode->group = s.process ? s.process->user.group : 0;
}

static void update_number(const struct subject *s, struct inode *folder, const char *prefix,
                          int number)
{
    char name[NAME_MAX];
    (void)snprintf(name, sizeof name, "%.8s%d", prefix, number);
    update_entry(*s, folder, name);
}

static void list_numbers(const struct subject *s, struct inode *folder, const char *prefix)
{
    const struct machine *m = s->machine;
    if (folder == m->tasks.proc) {
        for (uint32_t i = 0; i < m->thread_count;
             i++) { /* Threads can be found, but are not listed. */
            char name[NAME_MAX];
            (void)snprintf(name, sizeof name, "%d", m->threads[i]->id);
            if (m->threads[i]->id != m->threads[i]->process->id) {
                remove_entry(m->disk, folder, name);
            }
        }
        for (const struct process *each = m->processes; each; each = each->next) {
            update_number(s, folder, prefix, each->id);
        }
    } else if (strcmp(folder->name, "task") == 0) {
        for (uint32_t i = 0; i < m->thread_count; i++) {
            update_number(s, folder, prefix, m->threads[i]->id);
        }
    } else {
        for (uint32_t i = 0; i < (s->process ? s->process->descriptor_count : m->cpus); i++) {
            update_number(s, folder, prefix, (int)i);
        }
    }
}

static void list_folder(const struct subject *s, struct inode *folder)
{
    bool has_numbers = false;
    for (const struct proc_row *row = s->row; row; row = next_row(row)) {
        const char *rest = rest_of(row, s->pattern);
        char name[NAME_MAX];
        if (!rest) {
            continue;
        }
        (void)snprintf(name, sizeof name, "%.*s", (int)strcspn(rest + 1, "/"), rest + 1);
        char *number = strchr(name, 'N');
        if (!number) {
            update_entry(*s, folder, name);
        } else if (!has_numbers) {
            *number = '\0';
            list_numbers(s, folder, name);
            has_numbers = true;
        }
    }
}

static void refresh_folder(struct thread *t, struct inode *folder, const char *name)
{
    struct subject s;
    if (!resolve(t, folder, &s) || !s.is_folder) {
        disk_clear(t->machine->disk, folder);
    } else if (!name) {
        list_folder(&s, folder);
    } else if (name[0] != '.') {
        update_entry(s, folder, name);
    }
}

static void refresh_link(struct thread *t, struct inode *link, const char *name)
{
    struct subject s;
    link->jump = NULL;
    if (resolve(t, link, &s) && (s.thread || !s.process)) {
        link->jump = s.row->jump ? s.row->jump(&s) : NULL;
        (void)generate(&s, &link->target);
    }
}

void proc_forget(struct machine *m, const struct process *process, int id)
{
    char name[NAME_MAX];
    (void)snprintf(name, sizeof name, "%d", process->id);
    struct inode *own = disk_child(m->tasks.proc, name);
    (void)snprintf(name, sizeof name, "%d", id);
    remove_entry(m->disk, own ? disk_child(own, "task") : NULL, name);
    remove_entry(m->disk, m->tasks.proc, name);
}

int proc_folder_id(const struct machine *m, const struct inode *inode)
{
    return inode->parent == m->tasks.proc ? (int)strtol(inode->name, NULL, 10) : 0;
}

/* ---- Open files: each read from the beginning makes the text anew ---------------------------- */

struct text_file {
    struct file file;
    char *text;
    size_t size_bytes;
};

static long read_text(struct thread *t, struct file *file, struct transfer *transfer)
{
    struct text_file *own = (struct text_file *)file;
    const uint64_t offset = transfer->offset < 0 ? file->offset : (uint64_t)transfer->offset;
    struct subject s;
    if (offset == 0 || !own->text) {
        if (!resolve(t, file->inode, &s)) {
            return -ESRCH;
        }
        own->size_bytes = generate(&s, &own->text);
    }
    const long count = offset < own->size_bytes ? transfer_give(t, transfer, own->text + offset,
                                                                own->size_bytes - offset)
                                                : 0;
    file->offset += transfer->offset < 0 && count > 0 ? (uint64_t)count : 0;
    return count;
}

static long write_text(struct thread *t, struct file *file, struct transfer *transfer)
{
    struct subject s;
    const long count = transfer_take(t, transfer, WRITE_BYTES_MAX);
    if (count < 0 || !resolve(t, file->inode, &s) || !s.thread || !s.row->write) {
        return count < 0 ? count : -ESRCH;
    }
    t->machine->buffer[count] = '\0';
    const long error = s.row->write(&s, (char *)t->machine->buffer);
    return error ? error : (long)transfer->size_bytes;
}

static void close_text(struct machine *m, struct file *file)
{
    free(((struct text_file *)file)->text);
    locks_release(m, file->inode, file);
    disk_drop(file->inode);
}

static long open_text(struct thread *t, struct inode *inode, int flags)
{
    static const struct file_type type = {
        .read = read_text, .write = write_text, .close = close_text};
    struct subject s;
    if (flags & O_DIRECTORY || !resolve(t, inode, &s)) {
        return flags & O_DIRECTORY ? -ENOTDIR : -ESRCH;
    }
    if ((flags & O_ACCMODE) != O_RDONLY && !s.row->write) {
        call_uses(t, "writing %s", s.pattern);
        return -EROFS;
    }
    struct file *file = file_new(t->machine, &type, sizeof(struct text_file), flags);
    file->inode = inode;
    disk_hold(inode);
    return descriptor_add(t, file, 0, flags & O_CLOEXEC);
}

/* The key holds a process's id and its descriptor. */
static long open_nameless(struct thread *t, struct inode *inode, int flags)
{
    const struct process *process = process_find(t->machine, (int)(inode->key / DESCRIPTORS_MAX));
    struct file *file =
        process ? descriptor_file(process, (int)(inode->key % DESCRIPTORS_MAX)) : NULL;
    if (flags & O_DIRECTORY) {
        return -ENOTDIR;
    }
    return file && !S_ISSOCK(file->type->mode) ? descriptor_add(t, file, 0, flags & O_CLOEXEC)
                                               : -ENXIO;
}

static const struct generator folders = {.refresh = refresh_folder};
static const struct generator links = {.refresh = refresh_link};
static const struct generator texts = {.open = open_text};

void proc_attach(struct machine *m)
{
    static const struct generator nameless = {.open = open_nameless};
    m->tasks.proc = disk_child(m->disk->root, "proc");
    m->tasks.proc->generator = &folders;
    disk_child(m->disk->root, "sys")->generator = &folders;
    m->tasks.nameless = disk_new_inode(m->disk, S_IFIFO);
    m->tasks.nameless->generator = &nameless;
    disk_hold(m->tasks.nameless);
}
