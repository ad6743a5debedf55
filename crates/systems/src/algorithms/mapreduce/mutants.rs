//! Known bugs of MapReduce implementations. Each omits one rule.

use crate::algorithms::common::known_bugs;

known_bugs! { "mapreduce"
    OUTPUT_TWICE = "output-twice.txt" {
        summary: "the output of a second attempt of a reduce task is added to that of the first",
        rule: "the first complete output of a task is committed, and others are ignored",
        anomaly: "words are counted twice",
        source: "Dean and Ghemawat (2004), §3.3",
    }
    MISSING_IS_EMPTY = "missing-is-empty.txt" {
        summary: "completed map tasks of a lost worker are not executed again, and their output counts as empty",
        rule: "the output of a map task is lost with its worker",
        anomaly: "words are missing",
        source: "Dean and Ghemawat (2004), §3.3",
    }
    LATE_ATTEMPT = "late-attempt.txt" {
        summary: "a map attempt that ends after its job counts for the present job",
        rule: "an attempt belongs to one task of one job",
        anomaly: "words of another text are counted",
        source: "a classic: task numbers without the number of the job",
    }
    PARTIAL_OUTPUT = "partial-output.txt" {
        summary: "output is committed when its first piece arrives",
        rule: "output becomes visible as a whole, like a file that is renamed when it is complete",
        anomaly: "words are missing",
        source: "Dean and Ghemawat (2004), §3.3: atomic commits",
    }
    STRAGGLER_SKIPPED = "straggler-skipped.txt" {
        summary: "reduce tasks begin without the output of map tasks that take long",
        rule: "a slow task gets a backup attempt, and the job waits for one of them",
        anomaly: "words are missing",
        source: "Dean and Ghemawat (2004), §3.6",
    }
    COUNTS_PAIRS = "counts-pairs.txt" {
        summary: "a reduce task counts the pairs of a word, although the combiner has already added some up",
        rule: "a reduce function accepts the output of the combiner",
        anomaly: "words are counted too rarely",
        source: "a classic: Dean and Ghemawat (2004), §4.3",
    }
    UNSTABLE_PARTITION = "unstable-partition.txt" {
        summary: "the partition of a word depends on the worker",
        rule: "all map tasks send a word to the same reduce task",
        anomaly: "some occurrences of a word are counted elsewhere",
        source: "apache/spark#11211: the hash of a string differs between Python processes",
    }
}
