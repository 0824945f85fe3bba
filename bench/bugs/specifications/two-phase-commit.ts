// Transfers between three accounts, by two-phase commit with presumed abort (Mohan, Lindsay and Obermarck 1986).
// Node 0 coordinates one transaction at a time. Any node may crash, and transactions block while it is down.
//
// quorate check ./bench/bugs/specifications/two-phase-commit.ts+old-vote-counted

import {
  bool,
  defineProtocol,
  durable,
  encode,
  type Infer,
  int,
  list,
  machine,
  map,
  type NodeId,
  natural,
  option,
  type RequestId,
  requestId,
  set,
  struct,
  union,
} from 'quorate'

const Command = union({ transfer: { from: natural, to: natural }, audit: {} })
const Result = union({ transferred: {}, declined: {}, balances: { balances: list(int) } })
const Message = union({
  prepare: { id: natural, account: natural, change: int },
  vote: { id: natural, account: natural, isYes: bool, balance: int },
  inquire: { id: natural, account: natural },
  decision: { id: natural, account: natural, commits: bool },
})
const Record = union({
  begun: { id: natural },
  decided: { id: natural, commits: bool, request: requestId, result: Result },
  prepared: { id: natural, account: natural, change: int },
  finished: { account: natural, commits: bool },
})
type Command = Infer<typeof Command>
type Result = Infer<typeof Result>
type Message<Kind = string> = Extract<Infer<typeof Message>, { kind: Kind }>

const coordinator = 0
const accounts = [0, 1, 2]
const openingBalance = 1
const voteTimeoutMs = 1_000
const inquiryMicros = 300_000

/** The accounts that a command locks, each with the change of its balance. */
const changesOf = (command: Command): [account: number, change: number][] =>
  command.kind === 'audit'
    ? accounts.map((account) => [account, 0])
    : [
        [command.from, -1],
        [command.to, 1],
      ]

class TwoPhaseCommit extends machine({
  state: {
    // The coordinator. The first request in `queue` runs as the transaction `lastId`.
    lastId: durable(natural),
    committed: durable(set(natural)),
    sessions: durable(map(natural, struct({ sequence: natural, result: option(Result) }))),
    queue: list(struct({ request: requestId, command: Command })),
    votes: map(natural, int),
    // A participant, by account.
    balances: durable(map(natural, int)),
    lastPrepared: durable(map(natural, natural)),
    locks: durable(map(natural, struct({ id: natural, change: int }))),
  },
  message: Message,
  record: Record,
  command: Command,
  timers: ['votes', 'inquiry'],
  parameters: {},
}) {
  start() {
    this.inquire()
  }

  propose(command: Command, request: RequestId) {
    if (this.host.self !== coordinator) {
      const reason = 'not the coordinator'
      return this.host.reply(request, { kind: 'refused', reason, leader: coordinator })
    }
    const session = this.sessions.get(request.client)
    if (session?.result && this.isRetry(request, session.sequence)) {
      if (request.sequence === session.sequence) this.answer(request, session.result)
    } else if (!this.queue.some((waiting) => waiting.request.client === request.client)) {
      if (this.queue.push({ request, command }) === 1) this.begin()
    }
  }

  isRetry({ sequence }: RequestId, lastSequence: number) {
    return sequence <= lastSequence
  }

  receive(from: NodeId, message: Message) {
    if (message.kind === 'prepare') this.onPrepare(message)
    else if (message.kind === 'vote') this.onVote(message)
    else if (message.kind === 'decision') this.onDecision(message)
    else if (message.id !== this.lastId || this.queue.length === 0) {
      const { id, account } = message
      this.host.send(from, { kind: 'decision', id, account, commits: this.committed.has(id) })
    }
  }

  timeout(timer: 'votes' | 'inquiry') {
    if (timer === 'inquiry') return this.inquire()
    this.host.output({ kind: 'custom', name: 'timed out', value: { id: this.lastId } })
    this.sendDecision(false)
    this.begin()
  }

  apply(record: Infer<typeof Record>) {
    if (record.kind === 'begun') this.lastId = record.id
    else if (record.kind === 'decided') {
      const { id, commits, request, result } = record
      if (commits) this.committed.add(id)
      this.sessions.set(request.client, { sequence: request.sequence, result })
    } else if (record.kind === 'prepared') {
      this.lastPrepared.set(record.account, record.id)
      this.locks.set(record.account, { id: record.id, change: record.change })
    } else {
      const { account, commits } = record
      const change = this.locks.get(account)?.change ?? 0
      if (commits) this.balances.set(account, this.balanceOf(account) + change)
      this.locks.delete(account)
    }
  }

  begin() {
    const [first] = this.queue
    this.votes.clear()
    if (!first) return this.host.cancelTimer('votes')
    const id = this.lastId + 1
    this.record({ kind: 'begun', id })
    this.host.output({ kind: 'custom', name: 'begun', value: { id } })
    for (const [account, change] of changesOf(first.command))
      this.host.send(this.participantOf(account), { kind: 'prepare', id, account, change })
    this.awaitVotes()
  }

  awaitVotes() {
    this.host.setTimer('votes', voteTimeoutMs * 1_000)
  }

  onVote(vote: Message<'vote'>) {
    if (vote.id === this.lastId) this.countVote(vote)
  }

  countVote({ account, isYes, balance }: Message<'vote'>) {
    const [first] = this.queue
    if (!first) return
    const { request, command } = first
    this.votes.set(account, balance)
    if (isYes && changesOf(command).some(([one]) => !this.votes.has(one))) return
    const result: Result =
      command.kind === 'audit'
        ? { kind: 'balances', balances: accounts.map((one) => this.votes.get(one) ?? 0) }
        : { kind: isYes ? 'transferred' : 'declined' }
    this.record({ kind: 'decided', id: this.lastId, commits: isYes, request, result })
    this.sendDecision(isYes)
    this.answer(request, result)
    this.queue.shift()
    this.begin()
  }

  sendDecision(commits: boolean) {
    const [first] = this.queue
    const id = this.lastId
    for (const [account] of first ? changesOf(first.command) : [])
      this.host.send(this.participantOf(account), { kind: 'decision', id, account, commits })
  }

  answer(request: RequestId, result: Result) {
    this.host.reply(request, { kind: 'done', result: encode(Result, result) })
  }

  /** A locked account does not vote. The coordinator then times out, and begins again. */
  onPrepare({ id, account, change }: Message<'prepare'>) {
    if (this.locks.has(account) || !this.isNew(id, account)) return
    const balance = this.balanceOf(account)
    const isYes = balance + change >= 0
    if (isYes) {
      this.record({ kind: 'prepared', id, account, change })
      this.host.setTimer('inquiry', inquiryMicros)
    }
    this.host.send(coordinator, { kind: 'vote', id, account, isYes, balance })
  }

  isNew(id: number, account: number) {
    return id > (this.lastPrepared.get(account) ?? 0)
  }

  onDecision({ id, account, commits }: Message<'decision'>) {
    if (this.locks.get(account)?.id !== id) return
    this.record({ kind: 'finished', account, commits })
    if (this.locks.size === 0) this.host.cancelTimer('inquiry')
  }

  inquire() {
    for (const [account, { id }] of this.locks)
      this.host.send(coordinator, { kind: 'inquire', id, account })
    if (this.locks.size > 0) this.host.setTimer('inquiry', inquiryMicros)
  }

  balanceOf(account: number) {
    return this.balances.get(account) ?? openingBalance
  }

  participantOf(account: number) {
    return account % this.host.nodes.length
  }
}

class OldVoteCounted extends TwoPhaseCommit {
  override onVote(vote: Message<'vote'>) {
    this.countVote(vote)
  }
}

class DuplicatePrepared extends TwoPhaseCommit {
  override isNew(id: number, account: number) {
    return id >= (this.lastPrepared.get(account) ?? 0)
  }
}

class RetryRunsAgain extends TwoPhaseCommit {
  override isRetry({ sequence }: RequestId, lastSequence: number) {
    return sequence < lastSequence
  }
}

class TimeoutInMilliseconds extends TwoPhaseCommit {
  override awaitVotes() {
    this.host.setTimer('votes', voteTimeoutMs)
  }
}

class NoInquiryAfterRestart extends TwoPhaseCommit {
  override start() {}
}

const areAllUp = (nodes: ReadonlyMap<NodeId, TwoPhaseCommit>) =>
  nodes.size === nodes.get(coordinator)?.host.nodes.length

export default defineProtocol({
  name: 'two-phase-commit',
  family: 'crash',
  shape: 'none',
  node: TwoPhaseCommit,
  commands: [
    { kind: 'transfer', from: 0, to: 1 },
    { kind: 'transfer', from: 1, to: 2 },
    { kind: 'transfer', from: 2, to: 0 },
    { kind: 'audit' },
  ],
  retries: true,
  result: Result,
  model: {
    initial: accounts.map(() => openingBalance),
    step(balances, command) {
      if (command.kind === 'audit') return [balances, { kind: 'balances', balances }]
      if (balances[command.from] === 0) return [balances, { kind: 'declined' }]
      for (const [account, change] of changesOf(command))
        balances[account] = (balances[account] ?? 0) + change
      return [balances, { kind: 'transferred' }]
    },
  },
  monitors: [
    {
      // The margin covers the drift of the coordinator's clock.
      property: 'participants get 800 ms to vote',
      initial: { begunMicros: 0 },
      output(state, { output, nowMicros }) {
        if (output.kind !== 'custom') return
        if (output.name === 'begun') state.begunMicros = nowMicros
        const waitedMs = (nowMicros - state.begunMicros) / 1_000
        if (output.name !== 'timed out' || waitedMs >= 800) return
        return `the coordinator aborted a transaction after ${waitedMs} ms`
      },
    },
  ],
  goals: [
    {
      property: 'requests are answered while all nodes are up',
      replaces: 'progress',
      initial: { waiting: new Set<number>() },
      requested: ({ waiting }, { client }) => void waiting.add(client),
      replied: ({ waiting }, { client }) => void waiting.delete(client),
      whenever: ({ nodes, state }) => areAllUp(nodes) && state.waiting.size > 0,
      eventually: ({ state }) => state.waiting.size === 0,
    },
    {
      property: 'no account stays locked',
      whenever: ({ nodes }) => areAllUp(nodes),
      eventually: ({ nodes }) => [...nodes.values()].every(({ locks }) => locks.size === 0),
    },
  ],
  mutants: [
    {
      name: 'old-vote-counted',
      node: OldVoteCounted,
      bug: 'A vote for an earlier transaction is counted, so a transfer commits at one account while the other has not prepared it.',
      breaks: ['linearizability'],
    },
    {
      name: 'duplicate-prepared',
      node: DuplicatePrepared,
      bug: 'A duplicate of the last prepare is accepted after its commit, so the account applies the change twice.',
      breaks: ['linearizability'],
    },
    {
      name: 'retry-runs-again',
      node: RetryRunsAgain,
      bug: 'The retry of a client’s last request is taken for a new request, so one transfer moves money twice.',
      breaks: ['linearizability'],
    },
    {
      name: 'timeout-in-milliseconds',
      node: TimeoutInMilliseconds,
      bug: 'The timer gets milliseconds instead of microseconds, so a transaction is aborted if a vote takes more than 1 ms.',
      breaks: ['participants get 800 ms to vote'],
    },
    {
      name: 'no-inquiry-after-restart',
      node: NoInquiryAfterRestart,
      bug: 'A restarted participant does not ask for the decision that it missed, so its account stays locked for ever.',
      breaks: ['no account stays locked', 'requests are answered while all nodes are up'],
    },
  ],
})
