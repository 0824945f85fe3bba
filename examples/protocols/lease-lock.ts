// A lock with a lease (Gray and Cheriton 1989) and fencing tokens (Burrows 2006, who calls them sequencers). Node 0
// grants the lock. The last node stores the counter that the lock protects, and rejects tokens that are out of date.
//
// Model: messages may take any time, nodes may crash and restart, and clocks drift by at most 10%.
// Fault tolerance: it is safe with any number of crashes. Nothing is replicated, so clients wait for a restart.
import {
  bool,
  defineProtocol,
  durable,
  encode,
  type Infer,
  machine,
  natural,
  type RequestId,
  union,
} from 'quorate'

const Command = union({ acquire: {}, increment: { token: natural }, release: { token: natural } })
const Result = union({
  granted: { token: natural },
  incremented: { counter: natural },
  stale: {},
  released: {},
})
const Record = union({ granted: { token: natural }, incremented: { token: natural } })

const lockServer = 0
const leaseMicros = 1_000_000
// The server waits longer than the lease, because its clock may run fast.
const expiryMicros = 1_200_000

export class LeaseLock extends machine({
  state: {
    // The lock server.
    lastToken: durable(natural),
    isHeld: bool,
    // The storage server.
    highestToken: durable(natural),
    counter: durable(natural),
  },
  message: union({}),
  record: Record,
  command: Command,
  timers: ['expiry'],
  parameters: {},
}) {
  /** A lease from before a crash may still be running, so the server waits for a whole lease. */
  start() {
    if (this.lastToken === 0) return
    this.isHeld = true
    this.host.setTimer('expiry', expiryMicros)
  }

  propose(command: Infer<typeof Command>, request: RequestId) {
    const server = command.kind === 'increment' ? this.host.nodes.length - 1 : lockServer
    if (this.host.self !== server) this.refuse(request, 'wrong server', server)
    else if (command.kind === 'acquire') this.acquire(request)
    else if (command.kind === 'increment') this.increment(request, command.token)
    else this.release(request, command.token)
  }

  acquire(request: RequestId) {
    if (this.isHeld) return this.refuse(request, 'busy', lockServer)
    this.isHeld = true
    this.record({ kind: 'granted', token: this.lastToken + 1 })
    this.answer(request, { kind: 'granted', token: this.lastToken })
  }

  /** The reply leaves once the grant is on disk, so the lease starts then. */
  override durable() {
    if (this.isHeld) this.host.setTimer('expiry', expiryMicros)
  }

  timeout() {
    this.isHeld = false
  }

  release(request: RequestId, token: number) {
    if (token === this.lastToken) {
      this.isHeld = false
      this.host.cancelTimer('expiry')
    }
    this.answer(request, { kind: 'released' })
  }

  increment(request: RequestId, token: number) {
    if (token < this.highestToken) return this.answer(request, { kind: 'stale' })
    this.record({ kind: 'incremented', token })
    this.answer(request, { kind: 'incremented', counter: this.counter })
  }

  apply({ kind, token }: Infer<typeof Record>) {
    if (kind === 'granted') this.lastToken = token
    else {
      this.highestToken = token
      this.counter += 1
    }
  }

  answer(request: RequestId, result: Infer<typeof Result>) {
    this.host.reply(request, { kind: 'done', result: encode(Result, result) })
  }

  refuse(request: RequestId, reason: string, leader: number) {
    this.host.reply(request, { kind: 'refused', reason, leader })
  }

  receive() {}
}

export default defineProtocol({
  name: 'lease-lock',
  family: 'crash',
  shape: 'none',
  node: LeaseLock,
  defaultNodes: 2,
  resilience: { bound: 'f = 0', maximumFaulty: () => 0 },

  commands: [{ kind: 'acquire' }],
  nextCommand({ command, result }) {
    if (result?.kind === 'granted') return { kind: 'increment', token: result.token }
    if (command.kind === 'increment') return { kind: 'release', token: command.token }
    return undefined
  },

  result: Result,
  model: {
    initial: { lastToken: 0, highestToken: 0, counter: 0 },
    step(state, command) {
      if (command.kind === 'acquire') return [state, { kind: 'granted', token: ++state.lastToken }]
      if (command.kind === 'release') return [state, { kind: 'released' }]
      if (command.token < state.highestToken) return [state, { kind: 'stale' }]
      state.highestToken = command.token
      return [state, { kind: 'incremented', counter: ++state.counter }]
    },
  },

  monitors: [
    {
      property: 'leases do not overlap',
      initial: { token: 0, untilMicros: 0 },
      requested(lease, { command }) {
        if (command.kind === 'release' && command.token === lease.token) lease.untilMicros = 0
      },
      replied(lease, { client, result, nowMicros }) {
        if (result.kind !== 'granted') return
        if (nowMicros < lease.untilMicros)
          return `client ${client} got the lock during the lease of token ${lease.token}`
        lease.token = result.token
        lease.untilMicros = nowMicros + leaseMicros
        return undefined
      },
    },
  ],

  goals: [
    {
      property: 'the lock becomes free',
      whenever: ({ nodes }) => nodes.get(lockServer)?.isHeld === true,
      eventually: ({ nodes }) => nodes.get(lockServer)?.isHeld === false,
    },
  ],
})
