---- MODULE Commit ----
\* The two-phase commit of commit.ts, for TLC.
EXTENDS Naturals
RM == 1..7
VARIABLES rm, tm, votes, sent

Init == /\ rm = [r \in RM |-> "working"]
        /\ tm = "working"
        /\ votes = {}
        /\ sent = {}

Yes(r) == /\ rm[r] = "working"
          /\ rm' = [rm EXCEPT ![r] = "prepared"]
          /\ sent' = sent \cup {r}
          /\ UNCHANGED <<tm, votes>>

No(r) == /\ rm[r] = "working"
         /\ rm' = [rm EXCEPT ![r] = "aborted"]
         /\ UNCHANGED <<tm, votes, sent>>

Count(r) == /\ tm = "working"
            /\ r \in sent
            /\ votes' = votes \cup {r}
            /\ tm' = (IF votes' = RM THEN "committed" ELSE tm)
            /\ UNCHANGED <<rm, sent>>

GiveUp == /\ tm = "working"
          /\ tm' = "aborted"
          /\ UNCHANGED <<rm, votes, sent>>

Learn(r) == /\ tm # "working"
            /\ rm' = [rm EXCEPT ![r] = tm]
            /\ UNCHANGED <<tm, votes, sent>>

Next == GiveUp \/ \E r \in RM : Yes(r) \/ No(r) \/ Count(r) \/ Learn(r)

Safe == ~({"committed", "aborted"} \subseteq {rm[r] : r \in RM} \cup {tm})
====
