/* Whom a thread acts as, and its capabilities. As in Linux each thread has its own, and libraries
 * repeat a change in all threads. */
#include "nodes/supervisor/kernel/kernel.h"

#include <linux/capability.h>
#include <linux/securebits.h>
#include <sys/prctl.h>

#define CAN(name) (UINT64_C(1) << CAP_##name)
#define OVER_FILES (CAN(CHOWN) | CAN(DAC_OVERRIDE) | CAN(FOWNER))
#define LAST_CAPABILITY 40
#define ALL_CAPABILITIES ((UINT64_C(2) << LAST_CAPABILITY) - 1)
/* As in a container, root cannot administer the machine itself. */
#define OF_ROOT                                                                                    \
    (ALL_CAPABILITIES & ~(CAN(SYS_ADMIN) | CAN(SYS_TIME) | CAN(SYS_MODULE) | CAN(SYS_BOOT) |       \
                          CAN(SYS_RAWIO) | CAN(WAKE_ALARM)))
#define KEEP UINT32_MAX

bool user_can(const struct thread *t, int capability)
{
    return t->traits.settings.capabilities.effective >> capability & 1;
}

static void grant(struct thread *t)
{
    struct credentials *user = &t->traits.settings.user;
    struct capabilities *can = &t->traits.settings.capabilities;
    const bool is_root =
        (user->id == 0 || user->real_id == 0) && !(can->secure_bits & SECBIT_NOROOT);
    can->permitted = can->ambient | (is_root ? can->bounding | can->inheritable : 0);
    can->effective = user->id == 0 ? can->permitted : can->ambient;
    can->secure_bits &= ~(uint32_t)SECBIT_KEEP_CAPS;
    user->saved_id = user->id;
    user->saved_group = user->group;
    t->process->user = *user;
}

void user_begin(struct thread *t)
{
    t->traits.settings.user = t->process->user;
    t->traits.settings.capabilities.bounding = OF_ROOT;
    grant(t);
}

/* Files go by the user alone. */
static void note_unenforced(const struct thread *t)
{
    const struct thread_settings *own = &t->traits.settings;
    if ((own->capabilities.effective & OVER_FILES) != (own->user.id == 0 ? OVER_FILES : 0)) {
        call_uses(t, "capabilities over files");
    }
}

void user_execute(struct thread *t)
{
    t->traits.settings.user = t->process->user; /* Another thread may have called execve. */
    grant(t);
    t->process->options.undumpable = false;
    note_unenforced(t);
}

/* ---- Ids ----------------------------------------------------------------------------------- */

/* Of the user or of the group, whichever the call is about. */
struct ids {
    uint32_t real;
    uint32_t effective;
    uint32_t saved;
};

static bool is_about_group(const struct thread *t)
{
    return t->call == SYS_getgid || t->call == SYS_getegid || t->call == SYS_getresgid ||
           t->call == SYS_setgid || t->call == SYS_setregid || t->call == SYS_setresgid ||
           t->call == SYS_setfsgid;
}

static struct ids ids_of(const struct thread *t)
{
    const struct credentials *user = &t->traits.settings.user;
    return is_about_group(t) ? (struct ids){user->real_group, user->group, user->saved_group}
                             : (struct ids){user->real_id, user->id, user->saved_id};
}

static bool has(struct ids ids, uint32_t id)
{
    return id == ids.real || id == ids.effective || id == ids.saved;
}

static bool may_choose(const struct thread *t)
{
    return user_can(t, is_about_group(t) ? CAP_SETGID : CAP_SETUID);
}

static void follow_user(struct capabilities *can, struct ids old, struct ids new)
{
    if (can->secure_bits & SECBIT_NO_SETUID_FIXUP) {
        return;
    }
    if (has(old, 0) && !has(new, 0)) {
        can->permitted = can->secure_bits & SECBIT_KEEP_CAPS ? can->permitted : 0;
        can->effective &= can->permitted;
        can->ambient = 0;
    }
    if ((old.effective == 0) != (new.effective == 0)) {
        can->effective = new.effective == 0 ? can->permitted : 0;
    }
}

static long change(struct thread *t, struct ids new)
{
    struct credentials *user = &t->traits.settings.user;
    const struct ids old = ids_of(t);
    if (!may_choose(t) && !(has(old, new.real) && has(old, new.effective) && has(old, new.saved))) {
        return -EPERM;
    }
    if (is_about_group(t)) {
        user->real_group = new.real;
        user->group = new.effective;
        user->saved_group = new.saved;
    } else {
        user->real_id = new.real;
        user->id = new.effective;
        user->saved_id = new.saved;
        follow_user(&t->traits.settings.capabilities, old, new);
    }
    if (old.effective != new.effective) {
        t->traits.parent_death_signal = 0;
        t->process->options.undumpable = true;
    }
    t->process->user = *user;
    return 0;
}

static uint32_t given_or(const struct thread *t, int argument, uint32_t old)
{
    return (uint32_t)t->arguments[argument] == KEEP ? old : (uint32_t)t->arguments[argument];
}

static long on_set_one(struct thread *t)
{
    const uint32_t id = (uint32_t)t->arguments[0];
    const struct ids old = ids_of(t);
    if (id == KEEP) {
        return -EINVAL;
    }
    if (may_choose(t)) {
        return change(t, (struct ids){id, id, id});
    }
    return id == old.real || id == old.saved ? change(t, (struct ids){old.real, id, old.saved})
                                             : -EPERM;
}

static long on_set_two(struct thread *t)
{
    const struct ids old = ids_of(t);
    struct ids new = {given_or(t, 0, old.real), given_or(t, 1, old.effective), old.saved};
    if ((uint32_t)t->arguments[0] != KEEP || given_or(t, 1, old.real) != old.real) {
        new.saved = new.effective;
    }
    return may_choose(t) || new.real == old.real || new.real == old.effective ? change(t, new)
                                                                              : -EPERM;
}

static long on_set_three(struct thread *t)
{
    const struct ids old = ids_of(t);
    return change(t, (struct ids){given_or(t, 0, old.real), given_or(t, 1, old.effective),
                                  given_or(t, 2, old.saved)});
}

static long on_set_for_files(struct thread *t)
{
    const uint32_t id = ids_of(t).effective;
    if (given_or(t, 0, id) != id) {
        call_uses(t, "a separate user for files");
    }
    return id;
}

static long on_get_one(struct thread *t)
{
    return t->call == SYS_getuid || t->call == SYS_getgid ? ids_of(t).real : ids_of(t).effective;
}

static long on_get_three(struct thread *t)
{
    const struct ids ids = ids_of(t);
    const uint64_t *a = t->arguments;
    return put(t, a[0], &ids.real, sizeof(uid_t)) || put(t, a[1], &ids.effective, sizeof(uid_t))
               ? -EFAULT
               : put(t, a[2], &ids.saved, sizeof(uid_t));
}

static long on_getgroups(struct thread *t)
{
    const struct credentials *user = &t->traits.settings.user;
    const int room = int_argument(t, 0);
    if (room != 0 && room < (int)user->group_count) {
        return -EINVAL;
    }
    return room && put(t, t->arguments[1], user->groups, user->group_count * sizeof(gid_t))
               ? -EFAULT
               : (long)user->group_count;
}

static long on_setgroups(struct thread *t)
{
    struct credentials *user = &t->traits.settings.user;
    const uint32_t count = (uint32_t)t->arguments[0];
    gid_t groups[USER_GROUPS_MAX];
    if (!user_can(t, CAP_SETGID)) {
        return -EPERM;
    }
    if (count > USER_GROUPS_MAX) {
        call_uses(t, "more than %d groups", USER_GROUPS_MAX);
        return -EINVAL;
    }
    if (!get(t, t->arguments[1], groups, count * sizeof *groups)) {
        return -EFAULT;
    }
    for (uint32_t i = 0; i < count; i++) { /* Linux sorts them. */
        uint32_t at = i;
        for (; at > 0 && user->groups[at - 1] > groups[i]; at--) {
            user->groups[at] = user->groups[at - 1];
        }
        user->groups[at] = groups[i];
    }
    user->group_count = count;
    t->process->user = *user;
    return 0;
}

/* ---- Capabilities -------------------------------------------------------------------------- */

static long set_capabilities(struct thread *t, size_t size_bytes)
{
    struct capabilities *can = &t->traits.settings.capabilities;
    uint32_t halves[2][3] = {{0}};
    if (!get(t, t->arguments[1], halves, size_bytes)) {
        return -EFAULT;
    }
    const uint64_t effective = (halves[0][0] | (uint64_t)halves[1][0] << 32) & ALL_CAPABILITIES;
    const uint64_t permitted = (halves[0][1] | (uint64_t)halves[1][1] << 32) & ALL_CAPABILITIES;
    const uint64_t inheritable = (halves[0][2] | (uint64_t)halves[1][2] << 32) & ALL_CAPABILITIES;
    const uint64_t addable =
        can->bounding & (user_can(t, CAP_SETPCAP) ? UINT64_MAX : can->permitted);
    if (effective & ~permitted || permitted & ~can->permitted ||
        inheritable & ~(can->inheritable | addable)) {
        return -EPERM;
    }
    can->effective = effective;
    can->permitted = permitted;
    can->inheritable = inheritable;
    can->ambient &= permitted & inheritable;
    note_unenforced(t);
    return 0;
}

static long on_capabilities(struct thread *t)
{
    struct __user_cap_header_struct header;
    struct __user_cap_data_struct halves[2];
    if (!get(t, t->arguments[0], &header, sizeof header)) {
        return -EFAULT;
    }
    const bool is_short = header.version == _LINUX_CAPABILITY_VERSION_1;
    if (!is_short && header.version != _LINUX_CAPABILITY_VERSION_2 &&
        header.version != _LINUX_CAPABILITY_VERSION_3) {
        (void)put(t, t->arguments[0], &(uint32_t){_LINUX_CAPABILITY_VERSION_3}, sizeof(uint32_t));
        return t->call == SYS_capget && !t->arguments[1] ? 0 : -EINVAL;
    }
    const size_t size_bytes = is_short ? sizeof *halves : sizeof halves;
    const struct thread *named = thread_named(t, header.pid);
    if (t->call == SYS_capset) {
        return named == t ? set_capabilities(t, size_bytes) : -EPERM;
    }
    for (int i = 0; named && i < 2; i++) {
        const struct capabilities *can = &named->traits.settings.capabilities;
        halves[i] = (struct __user_cap_data_struct){(uint32_t)(can->effective >> 32 * i),
                                                    (uint32_t)(can->permitted >> 32 * i),
                                                    (uint32_t)(can->inheritable >> 32 * i)};
    }
    return named ? put(t, t->arguments[1], halves, size_bytes) : -ESRCH;
}

static long control_ambient(struct capabilities *can, uint64_t command, uint64_t number)
{
    if (number > LAST_CAPABILITY) {
        return -EINVAL;
    }
    const uint64_t bit = UINT64_C(1) << number;
    const uint64_t raisable =
        can->secure_bits & SECBIT_NO_CAP_AMBIENT_RAISE ? 0 : can->permitted & can->inheritable;
    switch (command) {
    case PR_CAP_AMBIENT_IS_SET:
        return (can->ambient & bit) != 0;
    case PR_CAP_AMBIENT_RAISE:
        can->ambient |= bit & raisable;
        return bit & raisable ? 0 : -EPERM;
    case PR_CAP_AMBIENT_LOWER:
        can->ambient &= ~bit;
        return 0;
    case PR_CAP_AMBIENT_CLEAR_ALL:
        can->ambient = 0;
        return 0;
    default:
        return -EINVAL;
    }
}

static long set_secure_bits(struct capabilities *can, uint64_t bits)
{
    const uint32_t locks = can->secure_bits & SECURE_ALL_LOCKS;
    if (bits > UINT8_MAX || (bits ^ can->secure_bits) & (locks | locks >> 1)) {
        return -EPERM;
    }
    can->secure_bits = (uint32_t)bits;
    return 0;
}

long user_option(struct thread *t)
{
    struct capabilities *can = &t->traits.settings.capabilities;
    const uint64_t value = t->arguments[1];
    const uint64_t bit = value > LAST_CAPABILITY ? 0 : UINT64_C(1) << value;
    switch (int_argument(t, 0)) {
    case PR_GET_KEEPCAPS:
        return (can->secure_bits & SECBIT_KEEP_CAPS) != 0;
    case PR_SET_KEEPCAPS:
        return value > 1 ? -EINVAL
                         : set_secure_bits(can, (can->secure_bits & ~(uint32_t)SECBIT_KEEP_CAPS) |
                                                    value << SECURE_KEEP_CAPS);
    case PR_GET_SECUREBITS:
        return can->secure_bits;
    case PR_SET_SECUREBITS:
        return user_can(t, CAP_SETPCAP) ? set_secure_bits(can, value) : -EPERM;
    case PR_CAPBSET_READ:
        return bit ? (can->bounding & bit) != 0 : -EINVAL;
    case PR_CAPBSET_DROP:
        if (!user_can(t, CAP_SETPCAP)) {
            return -EPERM;
        }
        can->bounding &= ~bit;
        return bit ? 0 : -EINVAL;
    case PR_CAP_AMBIENT:
        return control_ambient(can, value, t->arguments[2]);
    default:
        return CALL_UNKNOWN;
    }
}

const struct call user_calls[] = {
    {on_get_one, CALLS(SYS_getuid, SYS_geteuid, SYS_getgid, SYS_getegid)},
    {on_get_three, CALLS(SYS_getresuid, SYS_getresgid)},
    {on_set_one, CALLS(SYS_setuid, SYS_setgid)},
    {on_set_two, CALLS(SYS_setreuid, SYS_setregid)},
    {on_set_three, CALLS(SYS_setresuid, SYS_setresgid)},
    {on_set_for_files, CALLS(SYS_setfsuid, SYS_setfsgid)},
    {on_getgroups, CALLS(SYS_getgroups)},
    {on_setgroups, CALLS(SYS_setgroups)},
    {on_capabilities, CALLS(SYS_capget, SYS_capset)},
    {0},
};
