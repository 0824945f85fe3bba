---- MODULE Synod ----
\* The Paxos of synod.ts, with its bug, for TLC. S numbers both the acceptors and the proposers.
EXTENDS Naturals, FiniteSets
S == 1..3
VARIABLES acceptor, proposer, promises, count

Init == /\ acceptor = [a \in S |-> [promised |-> 0, voted |-> 0, value |-> 0]]
        /\ proposer = [p \in S |-> [heard |-> {}, voted |-> 0, value |-> p]]
        /\ promises = {}
        /\ count = [p \in S |-> 0]

Promise(a, p) ==
  /\ p > acceptor[a].promised
  /\ acceptor' = [acceptor EXCEPT ![a].promised = p]
  /\ promises' = promises \cup {[a |-> a, p |-> p, voted |-> acceptor[a].voted, value |-> acceptor[a].value]}
  /\ UNCHANGED <<proposer, count>>

\* The bug. The correct condition is m.voted > old.voted.
Hear(m) ==
  LET old == proposer[m.p]
      best == IF m.voted > 0 THEN m ELSE old
  IN /\ Cardinality(old.heard) < 2
     /\ m.a \notin old.heard
     /\ proposer' = [proposer EXCEPT ![m.p] =
                       [heard |-> old.heard \cup {m.a}, voted |-> best.voted, value |-> best.value]]
     /\ UNCHANGED <<acceptor, promises, count>>

Vote(a, p) ==
  /\ Cardinality(proposer[p].heard) = 2
  /\ p >= acceptor[a].promised
  /\ p > acceptor[a].voted
  /\ acceptor' = [acceptor EXCEPT ![a] = [promised |-> p, voted |-> p, value |-> proposer[p].value]]
  /\ count' = [count EXCEPT ![p] = @ + 1]
  /\ UNCHANGED <<proposer, promises>>

Next == (\E a, p \in S : Promise(a, p) \/ Vote(a, p)) \/ \E m \in promises : Hear(m)

Safe == \A p, q \in S : count[p] >= 2 /\ count[q] >= 2 => proposer[p].value = proposer[q].value
====
