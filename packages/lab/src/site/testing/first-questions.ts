/**
 * What a newcomer might type on a first visit, and the sources of the pages that answer it. A language model wrote and
 * labelled these questions, so they are no evidence of what real readers ask.
 */
type Questions = Readonly<Record<string, readonly string[]>>

/** The ranking was tuned on these. */
export const tuningQuestions: Questions = {
  'what is consensus': ['docs/introduction.md', 'docs/book/replication.md'],
  'how does bitcoin mining work': ['docs/book/proof-of-work.md', 'docs/introduction.md'],
  'what is a blockchain': ['docs/book/proof-of-work.md', 'docs/introduction.md'],
  'why do you need a majority': ['docs/book/majorities.md', 'docs/introduction.md'],
  '51% attack': ['docs/book/double-spend.md'],
  'how is the leader chosen': ['docs/book/raft.md'],
  'why does bitcoin use so much electricity': [
    'docs/book/trade-offs.md',
    'docs/book/proof-of-work.md',
    'docs/book/sybil.md',
  ],
  'can I use this in my class': ['docs/learn/teaching.md'],
  'paxos explained simply': ['docs/book/paxos.md'],
  'why wait for six confirmations': ['docs/book/double-spend.md'],
  'can there be two leaders at once': ['docs/book/raft.md', 'docs/book/paxos.md'],
  'how do you know a computer is dead and not just slow': [
    'docs/book/failures.md',
    'docs/introduction.md',
  ],
  'where is this used in real life': ['docs/book/map.md'],
  'what happens when the vote is a tie': ['docs/book/majorities.md', 'docs/book/raft.md'],
  'are there exercises with answers': ['docs/learn/exercises.md', 'docs/learn/teaching.md'],
  'proof of stake': ['docs/book/proof-of-stake.md'],
  'is it impossible for computers to always agree': ['docs/book/flp.md', 'docs/introduction.md'],
  'what do miners get out of it': ['docs/book/incentives.md', 'docs/introduction.md'],
  'can I write my own algorithm': ['README.md', 'docs/learn/lab.md', 'docs/learn/exercises.md'],
  'can I go back and replay what happened': ['docs/learn/lab.md'],
}
