package io.omnisql.node.replication.role;

import io.omnisql.omnipaxos.Ballot;
import io.omnisql.omnipaxos.Output.ReadOutcome;
import io.omnisql.omnipaxos.Status;
import io.omnisql.session.cluster.Term;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongPredicate;

/** Asks a quorum whether this node still leads in a term. Each question is a request for a read index. Thread-safe; no method blocks. */
public final class Confirmations {
    private final Consensus log;
    private final LongPredicate requestReadIndex;
    private final AtomicLong ids;
    private final Map<Long, Question> open = new ConcurrentHashMap<>();

    private record Question(Term term, Ballot ballot, CompletableFuture<Boolean> answer) {}

    /**
     * @param requestReadIndex sends a request under this id, or returns false
     * @param firstId must be random, so that no id is used again after a restart
     */
    public Confirmations(Consensus log, LongPredicate requestReadIndex, long firstId) {
        this.log = log;
        this.requestReadIndex = requestReadIndex;
        this.ids = new AtomicLong(firstId);
    }

    /**
     * Completes with true if this is the log's latest term, and no later leader had its prepare quorum at the call. Otherwise it completes
     * with false, at the latest when the protocol gives the request up.
     */
    public CompletionStage<Boolean> request(Term term) {
        Status status = log.status();
        var question = new Question(term, status.promise(), new CompletableFuture<>());
        long id = ids.incrementAndGet();
        open.put(id, question);
        if (!status.isLeading() || !requestReadIndex.test(id)) {
            boolean _ = ended(new ReadOutcome.Failed(id));
        }
        return question.answer;
    }

    /** Takes an outcome in its protocol step, after that step's status and entries. Returns false if it answers another request. */
    public boolean ended(ReadOutcome outcome) {
        Question question = open.remove(outcome.readId());
        if (question == null) {
            return false;
        }
        // A node that was deposed meanwhile gets the read index from its successor. One that has won again may have
        // missed a term.
        Status status = log.status();
        question.answer.complete(outcome instanceof ReadOutcome.Ready
                && status.promise().equals(question.ballot)
                && question.term.equals(log.progress().decided().point().term()));
        return true;
    }
}
