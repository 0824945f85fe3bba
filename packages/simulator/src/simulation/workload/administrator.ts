import type { Micros, NodeId, Reply, RequestForms } from '@quorate/protocol-api'
import type { Simulator, Workload } from '../simulator.ts'

/** The number of attempts before the administrator gives up on a change. */
const attempts = 6

/** A client that changes the membership and transfers leadership at random times during the run. */
export class Administrator implements Workload {
  /** The number of changes that succeeded. */
  granted = 0
  private readonly forms: RequestForms
  private readonly client: number
  private readonly paceMicros: Micros
  /** No change is requested after this time. */
  private readonly untilMicros: Micros
  private sequence = 0
  private change: { readonly command: unknown; attempt: number } | undefined

  constructor(forms: RequestForms, client: number, paceMicros: Micros, untilMicros: Micros) {
    this.forms = forms
    this.client = client
    this.paceMicros = paceMicros
    this.untilMicros = untilMicros
  }

  start(simulator: Simulator): void {
    this.waitFor(simulator, this.paceMicros)
  }

  woken(simulator: Simulator): void {
    if (this.change) this.again(simulator, simulator.workloadRandom.below(simulator.options.nodes))
    else if (simulator.nowMicros < this.untilMicros) {
      const command = this.drawChange(simulator)
      if (command === undefined) return
      this.change = { command, attempt: 0 }
      this.again(simulator, simulator.workloadRandom.below(simulator.options.nodes))
    }
  }

  replied(simulator: Simulator, _client: number, reply: Reply): void {
    if (!this.change || reply.request.sequence !== this.sequence) return
    if (reply.outcome.kind === 'refused' && reply.outcome.leader !== undefined) {
      this.again(simulator, reply.outcome.leader)
      return
    }
    if (reply.outcome.kind === 'done') {
      this.granted++
      this.change = undefined
    }
    this.waitFor(simulator, this.paceMicros)
  }

  private again(simulator: Simulator, node: NodeId): void {
    const { change } = this
    if (!change || change.attempt >= attempts) {
      this.change = undefined
      this.waitFor(simulator, this.paceMicros)
      return
    }
    change.attempt++
    this.sequence++
    simulator.request(this.client, node, change.command, {
      client: this.client,
      sequence: this.sequence,
    })
    this.waitFor(simulator, this.paceMicros)
  }

  private drawChange(simulator: Simulator): unknown {
    const random = simulator.workloadRandom
    const nodes = simulator.hosts.map((host) => host.self)
    random.shuffle(nodes)
    if (this.forms.transfer && random.bernoulli(0.3)) {
      return this.forms.transfer(random.bernoulli(0.5) ? nodes[0] : undefined)
    }
    const voters = nodes.slice(0, 1 + random.below(nodes.length))
    const learners = nodes.slice(voters.length).filter(() => random.bernoulli(0.3))
    const ascending = (left: number, right: number) => left - right
    return this.forms.configure?.(voters.sort(ascending), learners.sort(ascending))
  }

  private waitFor(simulator: Simulator, micros: Micros): void {
    const delay = 1 + Math.round(simulator.workloadRandom.exponential(micros))
    simulator.wakeAt(simulator.nowMicros + delay, this.client)
  }
}
