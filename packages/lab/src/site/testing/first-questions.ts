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

/** These were held out while the ranking was tuned. They have been seen since, so a new measurement needs new questions. */
export const laterQuestions: Questions = {
  "why can't computers just vote": ['docs/book/majorities.md', 'docs/book/sybil.md'],
  'what happens if the leader crashes': ['docs/book/raft.md', 'docs/introduction.md'],
  'difference between paxos and raft': ['docs/book/raft.md'],
  'what if one of the computers lies': [
    'docs/book/byzantine-generals.md',
    'docs/introduction.md',
    'docs/book/pbft.md',
  ],
  'who is in charge of bitcoin': ['docs/book/sybil.md', 'docs/book/longest-chain.md'],
  'byzantine generals': ['docs/book/byzantine-generals.md'],
  'how many servers can fail before it stops working': ['docs/book/majorities.md'],
  'do I need to know how to code': ['docs/learn/exercises.md', 'docs/learn/teaching.md'],
  'what if two miners find a block at the same time': ['docs/book/longest-chain.md'],
  'what is a quorum': ['docs/book/majorities.md', 'docs/introduction.md'],
  'what if a message gets lost': ['docs/book/failures.md'],
  'why not just use one big server': [
    'docs/book/distributed-systems.md',
    'docs/book/replication.md',
  ],
  'what is a hash': ['docs/book/proof-of-work.md', 'docs/introduction.md'],
  'how does a server catch up after being offline': [
    'docs/book/raft.md',
    'docs/book/replication.md',
  ],
  'why odd number of servers': ['docs/book/majorities.md'],
  'can someone make lots of fake accounts to win the vote': [
    'docs/book/sybil.md',
    'docs/introduction.md',
  ],
  'how do I make a node crash': ['docs/learn/lab.md'],
  'why do copies of data get out of sync': [
    'docs/book/replication.md',
    'docs/introduction.md',
    'docs/book/distributed-systems.md',
  ],
  'how many traitors is too many': ['docs/book/byzantine-generals.md', 'docs/book/dls.md'],
  'what stops someone from changing old blocks': [
    'docs/book/proof-of-work.md',
    'docs/introduction.md',
  ],
}
