import { stemOf } from './search-words.ts'

/** Each line has words that people use for the same thing. */
const groups = [
  'node, server, replica, computer, machine',
  'leader, primary, master, coordinator',
  'follower, backup, secondary',
  'crash, fail, die, dead, offline, outage',
  'fault, failure',
  'restart, reboot, recover',
  'partition, split, netsplit, disconnect, cut',
  'byzantine, malicious, dishonest, traitor, lie, cheat',
  'attacker, adversary, hacker',
  'honest, correct',
  'majority, quorum',
  'tolerate, survive, withstand',
  'term, epoch, ballot',
  'apply, execute',
  'command, request, operation',
  'previous, earlier, old, prior',
  'delay, latency, slow, late',
  'clock, timestamp',
  'duplicate, repeat, retry, idempotent',
  'livelock, duel',
  'snapshot, compaction',
  'membership, reconfiguration',
  'transaction, payment, pay, spend',
  'double, twice',
  'coin, money, currency, cryptocurrency',
  'bitcoin, nakamoto',
  'mining, miner',
  'reward, award, subsidy, incentive, earn, profit',
  'energy, electricity',
  'stale, orphan, uncle',
  'fork, branch',
  'undo, undone, reverse, revert, rollback, overwrite, cancel',
  'final, finality, finalise, irreversible, permanent',
  'slash, punish, penalty',
  'confirmation, confirm',
  'sybil, fake, identity',
  'prevent, stop, avoid',
  'choose, pick, select, elect',
  'detect, notice',
  'check, verify, validate',
  'limit, maximum, cap',
  'protocol, algorithm',
  'agree, consensus, agreement',
  'network, internet',
  'safe, secure',
  'start, begin, beginner, introduction, tutorial',
  'play, game, sandbox',
  'course, class, lecture, teach, teacher, student',
  'exercise, homework, assignment',
  'write, implement',
].map((line) => line.split(', '))

/** Abbreviations and other names, and what the book calls them. */
const expansions = {
  '2pc': 'two phase commit',
  '51': 'more than half',
  bft: 'byzantine fault',
  btc: 'bitcoin',
  casper: 'gasper',
  cometbft: 'tendermint',
  dag: 'directed acyclic graph',
  eth: 'ethereum',
  flp: 'fischer lynch paterson',
  gst: 'stabilisation time',
  halving: 'reward halves',
  hashrate: 'hash power',
  kv: 'key value',
  mempool: 'transactions wait',
  p2p: 'peers',
  permissionless: 'anyone may join',
  pos: 'proof stake',
  pow: 'proof work',
  qc: 'quorum certificate',
  reorg: 'reorganisation',
  rsm: 'replicated state machine',
  smr: 'replicated state machine',
  timeout: 'timed out',
  tps: 'transactions per second',
  tx: 'transaction',
  vr: 'viewstamped replication',
  vrf: 'verifiable random function',
  wal: 'write ahead log',
}

/** The other words for a word, in any of its forms. */
export function synonymsOf(word: string): string[] {
  const isWord = (other: string) => stemOf(other) === stemOf(word)
  return groups
    .filter((group) => group.some(isWord))
    .flatMap((group) => group.filter((other) => !isWord(other)))
}

/** The words that an abbreviation stands for. */
export function expansionOf(word: string): string | undefined {
  return Object.entries(expansions).find(([short]) => short === word || `${short}s` === word)?.[1]
}
