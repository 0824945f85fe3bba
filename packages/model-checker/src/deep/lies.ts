import type { Random } from '@quorate/primitives/random'
import type { AnyNode, NodeId, Type } from '@quorate/protocol-api'
import type { Lie } from '@quorate/protocol-api/lies/changes'
import { echoOf, type LyingSender, lieAbout } from '@quorate/protocol-api/lies/lie'
import { type Part, partsOf, partsOfMessage } from '@quorate/protocol-api/lies/parts'
import { rehearse } from '@quorate/protocol-api/lies/rehearsal'
import { argumentOf } from '../node/local-event.ts'
import { lieText } from './lie-text.ts'
import type { MadeMove, Run } from './run.ts'
import type { Runner } from './runner.ts'

/** A lie that is ready to be delivered. */
export interface PreparedLie {
  readonly envelope: number
  readonly change: string
}

/** The twin takes the parts of its lie from this many earlier messages. */
const sources = 6
/** A correct receiver rejects most lies. */
const attempts = 2
const stepsPerRehearsal = 15

/** The moves in which a twin lies. It sees every message that has been sent. */
export class Lies<N extends AnyNode> {
  readonly #runner: Runner<N>
  readonly #random: Random
  readonly #type: Type<unknown>
  readonly #commandParts: readonly Part[]
  /** By the id of a message and the twin: its echo, or how often a receiver has ignored that. */
  readonly #echoes = new Map<number, PreparedLie | number>()
  /** The envelopes that were sent up to a move. */
  #sent = { after: undefined as MadeMove | undefined, byKind: new Map<string, number[]>() }

  constructor(runner: Runner<N>, random: Random) {
    const { nodeClass, commands, clients, world } = runner.setup
    this.#runner = runner
    this.#random = random
    this.#type = nodeClass.schema.message as Type<unknown>
    const commandType = nodeClass.schema.command as Type<unknown>
    const chosen =
      clients?.enabled(runner.initial.history).map(({ event }) => world.asked(argumentOf(event))) ??
      []
    this.#commandParts = [...commands, ...chosen].flatMap(({ command }) =>
      partsOf(commandType, command),
    )
  }

  isLeft(run: Run): boolean {
    const { bounds, twins } = this.#runner.setup
    return twins.count > 0 && run.lies < (bounds.lies ?? 0)
  }

  /** Most lists in messages are certificates, whose checks are the easiest to get wrong. */
  hasCertificate(envelope: number): boolean {
    return this.#partsOf(envelope).some(({ name }) => name.includes('[]'))
  }

  /** A message that was sent in the run, of the same kind as another, or else of a random kind. */
  anySent(run: Run, like?: number): number | undefined {
    const { envelopes } = this.#runner.setup.world
    if (this.#sent.after !== run.last) {
      const byKind = new Map<string, number[]>()
      for (let move = run.last; move; move = move.before)
        for (const envelope of move.outcome.sent) {
          const known = byKind.get(envelopes.kindOf(envelope))
          if (known) known.push(envelope)
          else byKind.set(envelopes.kindOf(envelope), [envelope])
        }
      this.#sent = { after: run.last, byKind }
      this.#runner.countSteps(run.depth >> 3)
    }
    const { byKind } = this.#sent
    if (byKind.size === 0) return undefined
    const alike =
      like === undefined
        ? this.#random.pick([...byKind.values()])
        : byKind.get(envelopes.kindOf(like))
    // The latest come first.
    return alike && this.#random.pick(this.#random.bernoulli(0.4) ? alike.slice(0, 4) : alike)
  }

  /** A variant of an envelope's message from the twin, to which the correct node `to` reacts. */
  about(run: Run, truth: number, twin: NodeId, to: NodeId): PreparedLie | undefined {
    const runner = this.#runner
    const { envelopes } = runner.setup.world
    const local = run.locals[to] as number
    if (!runner.node(to).isUp(local) || !runner.isCorrect(to)) return undefined
    const some = Array.from(
      { length: sources },
      (_, i) => this.anySent(run, i % 2 === 0 ? truth : undefined) ?? truth,
    )
    const seen = this.#commandParts.concat(...[truth, ...some].map((one) => this.#partsOf(one)))
    for (let attempt = 0; attempt < attempts * (this.hasCertificate(truth) ? 3 : 1); attempt += 1) {
      runner.countRun(to, local)
      const lie = lieAbout(envelopes.message(truth), this.#sender(twin, to, local, seen))
      if (lie) return this.#prepared(lie, twin, to)
    }
    return undefined
  }

  /** The message of an envelope to a correct node, as the twin's own. */
  echo(run: Run, original: number, twin: NodeId): PreparedLie | undefined {
    const runner = this.#runner
    const { envelopes, nodes } = runner.setup.world
    const key = envelopes.contentOf(original) * nodes.length + twin
    const known = this.#echoes.get(key) ?? 0
    if (typeof known === 'object') return known
    const to = envelopes.to(original)
    const local = run.locals[to] as number
    if (!runner.node(to).isUp(local) || known >= attempts) return undefined
    const message = envelopes.message(original)
    const lie = echoOf(message, envelopes.from(original), this.#sender(twin, to, local, []))
    const sealed = lie && this.#prepared(lie, twin, to)
    this.#echoes.set(key, sealed ?? known + 1)
    return sealed
  }

  #prepared(lie: Lie, twin: NodeId, to: NodeId): PreparedLie {
    const { world, byzantine } = this.#runner.setup
    const change = lieText(lie, this.#type, (bytes) => {
      const signer = world.signatures.signerOf(bytes) ?? -1
      return world.nodes.includes(signer) && !byzantine.includes(signer) ? signer : undefined
    })
    return { envelope: world.envelopes.intern(twin, to, lie.message), change }
  }

  /** @param local the state of the receiver `to`, which must be up */
  #sender(twin: NodeId, to: NodeId, local: number, seen: readonly Part[]): LyingSender {
    const { world, byzantine } = this.#runner.setup
    return {
      self: twin,
      nodes: world.nodes.length,
      commands: this.#commandParts,
      seen,
      type: this.#type,
      random: this.#random,
      signAs: (signer, bytes) =>
        byzantine.includes(signer) ? world.signatures.sign(signer, bytes) : undefined,
      rehearse: (message) => {
        // It creates a node, and walks through the message several times.
        this.#runner.countRun(to, local)
        this.#runner.countSteps(stepsPerRehearsal)
        return rehearse(this.#runner.node(to).node(local) as N, twin, message)
      },
    }
  }

  #partsOf(envelope: number): readonly Part[] {
    return partsOfMessage(this.#type, this.#runner.setup.world.envelopes.message(envelope))
  }
}
