#include "nodes/kafka/common/bugs.h"

const struct sim_planted_bug kafka_broker_bugs[KAFKA_BROKER_BUGS] = {
    [KAFKA_M01_TRUNCATE_TO_HW] = {"M01_truncate_to_hw",
                                  "A follower cuts its log to its own high watermark, which lags, "
                                  "when it gets another leader.",
                                  "KAFKA-1211, KIP-101", "committed_kept"},
    [KAFKA_M02_NO_FLOOR_EPOCH] = {"M02_no_floor_epoch",
                                  "A leader without a follower's last epoch says where the next "
                                  "one begins, not which one it has before.",
                                  "KAFKA-6361, KIP-279", "committed_kept"},
    [KAFKA_M03_NO_EPOCH_IN_FETCH] = {"M03_no_epoch_in_fetch",
                                     "Fetches carry no epochs, so that a leader counts a follower "
                                     "whose log is another one.",
                                     "KAFKA-7395, KIP-320", "committed_kept"},
    [KAFKA_M07_EPOCH_TAIL_KEPT] = {"M07_epoch_cache_tail_kept",
                                   "A follower that has no record to cut off keeps an epoch that "
                                   "its leader never had, and diverges for ever.",
                                   "KAFKA-10706", "writable"},
    [KAFKA_M08_STATE_OF_DIVERGING] = {"M08_state_of_diverging",
                                      "A leader counts what a follower has that diverges from it.",
                                      "KAFKA-13141", "committed_kept"},
    [KAFKA_M16_HW_BELOW_MIN_ISR] = {"M16_hw_below_min_isr",
                                    "The high watermark rises with fewer in-sync replicas than "
                                    "min.insync.replicas.",
                                    "KAFKA-15583", "committed_kept"},
    [KAFKA_M19_OPTIMISTIC_SHRINK] = {"M19_optimistic_shrink",
                                     "A leader goes by a smaller ISR before the controller has "
                                     "agreed to it.",
                                     "KIP-497", "committed_kept"},
    [KAFKA_M42_READ_OPEN_TRANSACTIONS] =
        {"M42e_dirty_lso_read",
         "Consumers with read_committed get what is beyond the last stable offset.",
         "KAFKA-9807, KAFKA-9835", "only_committed"},
    [KAFKA_M44_ABORT_WITHOUT_BUMP] =
        {"M44_timeout_abort_no_bump",
         "A transaction that lasts too long is aborted without a new epoch, so that its producer "
         "goes on.",
         "KAFKA-6119", "committed_whole"},
    [KAFKA_M48_NO_SEQUENCES_AFTER_FAILOVER] =
        {"M48_no_sequences_after_failover",
         "A follower does not remember producers' sequence numbers, and knows none when it leads.",
         "KAFKA-5494 and kin", "no_duplicates"},
    [KAFKA_M48_WINDOW_OF_ONE] = {"M48_window_of_one",
                                 "Only the last batch of a producer is recognised when it comes "
                                 "again, though five may be under way.",
                                 "KAFKA-5494", "no_duplicates"},
    [KAFKA_M62_STALE_ANSWER] = {"M62_stale_answer_new_epoch",
                                "A follower takes an answer to a fetch of an earlier leader epoch.",
                                "KAFKA-18991", "acked_kept"},
};

const struct sim_planted_bug kafka_controller_bugs[KAFKA_CONTROLLER_BUGS] = {
    [KAFKA_M32_NO_FSYNC] =
        {"M32_raft_no_fsync",
         "Controllers count records of the metadata log that are on no disk yet.", "KAFKA-10533",
         "metadata_agrees"},
    [KAFKA_M33_LEADS_SAME_EPOCH] = {"M33_raft_releader_same_epoch",
                                    "A leader of the quorum that restarts leads its old epoch "
                                    "again, though it may have lost records that others fetched.",
                                    "KAFKA-10527", "metadata_agrees"},
    [KAFKA_M34_HW_OFF_BY_ONE] = {"M34_raft_hw_off_by_one",
                                 "A leader of the quorum commits records of earlier epochs before "
                                 "a majority has one of its own.",
                                 "KAFKA-12619", "metadata_agrees"},
    [KAFKA_M35_NO_CHECK_QUORUM] =
        {"M35_raft_no_check_quorum",
         "An active controller that no majority follows any more does not resign.", "KAFKA-15489",
         "writable"},
    [KAFKA_M36_NO_PRE_VOTE] = {"M36_raft_no_prevote",
                               "A controller that is cut off raises its epoch, and deposes the "
                               "leader whenever it returns.",
                               "KIP-996", "writable"},
    [KAFKA_M39_END_OFFSET_CHECK] =
        {"M39_raft_end_offset_check",
         "The leader of the quorum fails when a voter has lost its disk.", "KAFKA-12181",
         "crash_free"},
    [KAFKA_M64_ELR_SURVIVES_MIN_ISR] =
        {"M64_elr_survives_min_isr",
         "Eligible leader replicas are kept when min.insync.replicas changes.", "KAFKA-16540",
         "acked_kept"},
    [KAFKA_M65_DEAD_BROKER_FORGOTTEN] =
        {"M65_dead_broker_forgotten",
         "A new active controller never fences a broker that it has "
         "not heard of.",
         "KAFKA-18138", "writable"},
    [KAFKA_M68_BACKOFF_IN_STEP] =
        {"M68_raft_backoff_in_step",
         "Candidates that split the vote wait equally long, and split it again.", "KAFKA-18345",
         "writable"},
};
