/* contained COMMAND...: run a command without capabilities, under a filter that equals Docker's
 * default seccomp profile (moby/profiles, seccomp/default.json). It forbids all of personality. */
#include <errno.h>
#include <linux/filter.h>
#include <linux/seccomp.h>
#include <stddef.h>
#include <stdio.h>
#include <sys/prctl.h>
#include <sys/syscall.h>
#include <unistd.h>

#define NAMESPACE_FLAGS 0x7e020000
#define FAIL(error) BPF_STMT(BPF_RET | BPF_K, SECCOMP_RET_ERRNO | (error))
#define PASS BPF_STMT(BPF_RET | BPF_K, SECCOMP_RET_ALLOW)
#define ALLOW(first, last)                                                                         \
    BPF_JUMP(BPF_JMP | BPF_JGE | BPF_K, first, 0, 2),                                              \
        BPF_JUMP(BPF_JMP | BPF_JGT | BPF_K, last, 1, 0), PASS

static struct sock_filter rules[] = {
    BPF_STMT(BPF_LD | BPF_W | BPF_ABS, offsetof(struct seccomp_data, nr)),
    BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, SYS_clone3, 0, 1),
    FAIL(ENOSYS),
    BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, SYS_clone, 0, 4),
    BPF_STMT(BPF_LD | BPF_W | BPF_ABS, offsetof(struct seccomp_data, args)),
    BPF_JUMP(BPF_JMP | BPF_JSET | BPF_K, NAMESPACE_FLAGS, 0, 1),
    FAIL(EPERM),
    PASS,
    ALLOW(0, 102),
    ALLOW(104, 133),
    ALLOW(137, 138),
    ALLOW(140, 152),
    ALLOW(154, 154),
    ALLOW(157, 160),
    ALLOW(162, 162),
    ALLOW(186, 211),
    ALLOW(213, 226),
    ALLOW(228, 235),
    ALLOW(240, 245),
    ALLOW(247, 247),
    ALLOW(251, 255),
    ALLOW(257, 271),
    ALLOW(273, 278),
    ALLOW(280, 297),
    ALLOW(299, 299),
    ALLOW(301, 303),
    ALLOW(305, 307),
    ALLOW(309, 311),
    ALLOW(314, 319),
    ALLOW(322, 322),
    ALLOW(324, 335),
    ALLOW(424, 424),
    ALLOW(434, 434),
    ALLOW(436, 437),
    ALLOW(439, 439),
    ALLOW(441, 441),
    ALLOW(444, 449),
    ALLOW(451, 458),
    ALLOW(462, 466),
    FAIL(EPERM)};

int main(int count, char **arguments)
{
    for (int capability = 0; prctl(PR_CAPBSET_DROP, capability) == 0; capability++) {
    }
    const struct sock_fprog filter = {sizeof rules / sizeof *rules, rules};
    if (count > 1 && prctl(PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0) == 0 &&
        prctl(PR_SET_SECCOMP, SECCOMP_MODE_FILTER, &filter) == 0) {
        (void)execvp(arguments[1], arguments + 1);
    }
    perror("contained");
    return 127;
}
