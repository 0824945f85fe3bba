import { ExploredNode } from '@quorate/model-checker/node/explored-node'
import {
  deliver,
  kindOf,
  type LocalEvent,
  localEvent,
  mine,
  propose,
  restart,
  sync,
} from '@quorate/model-checker/node/local-event'
import { SharedWorld } from '@quorate/model-checker/node/shared-world'
import type { StepOutcome } from '@quorate/model-checker/node/step-outcome'
import { CommandList } from '@quorate/model-checker/world/command-list'
import { Random } from '@quorate/primitives/random'
import type { AnyNode, AnyNodeClass, Micros, NodeId, RequestId } from '@quorate/protocol-api'
import type { HostConfig, HostListener, HostUnderTest, SystemUnderTest } from './host-under-test.ts'

/** A scheduled action, which is taken if it is still enabled then. */
interface Due {
  readonly atMicros: Micros
  act(): void
}

/**
 * One execution in the model checker's tables. Of all enabled events, it takes the one that would come next
 * with a network and disks of the given speeds.
 */
class Execution implements SystemUnderTest {
  readonly #world: SharedWorld
  readonly #nodes: readonly ExploredNode<AnyNode>[]
  /** Each node's state, as an index into its table. */
  readonly #states: number[] = []
  readonly #config: HostConfig
  readonly #listener: HostListener
  readonly #random: Random
  #due: Due[] = []
  #nowMicros: Micros = 0

  constructor(nodeClass: AnyNodeClass, config: HostConfig, listener: HostListener) {
    this.#config = config
    this.#listener = listener
    this.#random = new Random(config.seed)
    this.#world = new SharedWorld(nodeClass, {
      nodes: config.nodes,
      clock: 'still',
      disk: 'asynchronous',
      positions: 'counted',
      commands: [],
    })
    const parts = {
      nodeClass,
      parameters: {},
      application: () => new CommandList(),
      undoable: false,
      draws: [0],
      reversed: false,
    }
    this.#nodes = this.#world.nodes.map((self) => new ExploredNode(self, this.#world, parts))
    for (const node of this.#nodes) this.#take(node.self, node.start())
  }

  propose(node: NodeId, command: unknown, request: RequestId): void {
    // The model checker gets all commands up front, but an execution gets them one by one.
    const commands = this.#world.commands as { command: unknown; request: RequestId }[]
    const index = commands.push({ command, request }) - 1
    this.#later(this.#config.linkMicros, () => this.#step(node, localEvent(propose, index)))
  }

  pass(micros: Micros): void {
    const end = this.#nowMicros + micros
    for (;;) {
      const next = this.#due.reduce<Due | undefined>(
        (first, due) => (first && first.atMicros <= due.atMicros ? first : due),
        undefined,
      )
      if (!next || next.atMicros > end) break
      this.#due = this.#due.filter((due) => due !== next)
      this.#nowMicros = next.atMicros
      next.act()
    }
    this.#nowMicros = end
  }

  crash(node: NodeId): void {
    const survivors = this.#possible(node, 'crash')
    this.#step(node, this.#random.pick(survivors))
  }

  restart(node: NodeId): void {
    this.#step(node, localEvent(restart, 0))
  }

  pause(): void {
    throw new Error('the model checker does not pause nodes')
  }

  resume(): void {}

  node(id: NodeId): AnyNode | undefined {
    return (this.#nodes[id] as ExploredNode<AnyNode>).node(this.#states[id] as number)
  }

  stop(): void {}

  #later(micros: Micros, act: () => void): void {
    const jitter = Math.floor(this.#random.next() * this.#config.linkMicros * 0.1)
    this.#due.push({ atMicros: this.#nowMicros + micros + jitter, act })
  }

  #possible(id: NodeId, kind: 'crash' | 'sync' | 'mine'): LocalEvent[] {
    const node = this.#nodes[id] as ExploredNode<AnyNode>
    return node.ownEvents(this.#states[id] as number).filter((event) => kindOf(event) === kind)
  }

  #step(id: NodeId, event: LocalEvent): void {
    const node = this.#nodes[id] as ExploredNode<AnyNode>
    const state = this.#states[id] as number
    if (node.isUp(state) === (event === localEvent(restart, 0))) return
    this.#take(id, node.step(state, event)[0] as StepOutcome)
  }

  #take(id: NodeId, { next, sent, outputs, replies, thrown }: StepOutcome): void {
    if (thrown !== undefined) throw new Error(`node ${id}: ${thrown}`)
    this.#states[id] = next
    for (const output of outputs) this.#listener.output(id, output)
    for (const { request, outcome } of replies) this.#listener.replied(request, outcome)
    const { linkMicros, syncMicros } = this.#config
    for (const envelope of sent) {
      const to = this.#world.envelopes.to(envelope)
      this.#later(linkMicros, () => this.#step(to, localEvent(deliver, envelope)))
    }
    if (this.#possible(id, 'sync').length > 0) this.#inThisState(id, syncMicros, 'sync', sync)
    if (this.#possible(id, 'mine').length > 0) this.#inThisState(id, 10_000, 'mine', mine)
  }

  /**
   * Schedules a local event of the node. If the node takes another step first, this one is dropped: that step
   * schedules it again.
   */
  #inThisState(id: NodeId, micros: Micros, kind: 'sync' | 'mine', event: number): void {
    const state = this.#states[id]
    this.#later(micros, () => {
      if (this.#states[id] === state && this.#possible(id, kind).length > 0) {
        this.#step(id, localEvent(event, 0))
      }
    })
  }
}

/** The model checker as a host under test, on one execution. */
export const modelCheckerHost: HostUnderTest = {
  name: 'the model checker',
  cannot: {
    clock: 'time is abstract, and a timer may fire at any moment',
    chance: 'it tries every number of a list',
    seed: 'it explores every interleaving',
    passing: 'its messages are always frozen',
    pause: 'a paused node is one that takes no step for a while',
  },
  start: (nodeClass, config, listener) => new Execution(nodeClass, config, listener),
}
