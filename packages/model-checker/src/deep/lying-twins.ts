import type { Random } from '@quorate/primitives/random'
import type { AnyNode } from '@quorate/protocol-api'
import { Lies, type PreparedLie } from './lies.ts'
import type { Moves } from './moves.ts'
import type { RoundNetwork } from './round-network.ts'
import type { Runner } from './runner.ts'
import type { Views } from './views.ts'

/** The view in which twins lie about certificates. */
interface Target<N extends AnyNode> {
  readonly view: number
  readonly views: Views<N>
}

/** Decides when the twins of the current run lie, and delivers their lies. */
export class LyingTwins<N extends AnyNode> {
  readonly #runner: Runner<N>
  readonly #random: Random
  readonly #moves: Moves<N>
  readonly #lies: Lies<N>
  /** The probability that a twin's message is replaced by a lie. */
  #lieRate = 0
  /** If set, they lie only in messages of this kind. */
  #liedKind: string | undefined = undefined
  /** Whether twins send each message of a correct node as their own too. */
  #echoes = false
  /** The last lie of this round and the message that it replaced, so that other receivers get the same. */
  #told: (PreparedLie & { readonly truth: number }) | undefined = undefined
  /** Set if twins lie only about certificates. */
  #target: Target<N> | undefined = undefined
  /** By the id of a message with a certificate: the lie that all its receivers get in this view, if any. */
  readonly #certificateLies = new Map<number, PreparedLie | undefined>()

  constructor(runner: Runner<N>, random: Random, moves: Moves<N>) {
    this.#runner = runner
    this.#random = random
    this.#moves = moves
    this.#lies = new Lies(runner, random)
  }

  /** Draws how the twins behave in the next rounds. */
  draw(): void {
    const random = this.#random
    if (!this.#runner.setup.bounds.lies) return
    this.#target = undefined
    this.#lieRate = random.pick([0, 0.1, 0.3])
    const { kinds } = this.#runner.setup.nodeClass.schema.message
    this.#liedKind = kinds.length > 0 && random.bernoulli(0.6) ? random.pick(kinds) : undefined
    this.#echoes = random.bernoulli(0.5)
  }

  /** Draws how the twins behave in one view. Without a target, they at most echo the messages of others. */
  drawForView(target: Target<N> | undefined): void {
    if (!this.#runner.setup.bounds.lies) return
    this.#lieRate = 0
    this.#echoes = this.#random.bernoulli(0.2)
    this.#target = target
    this.#certificateLies.clear()
  }

  /** From now on, the twins vote for whatever the correct nodes vote for. */
  onlyEcho(): void {
    this.#target = undefined
    this.#echoes = true
  }

  /** Whether a lie in this round has changed the answer of a correct node. */
  get hasMisled(): boolean {
    return this.#told !== undefined
  }

  endRound(): void {
    this.#told = undefined
  }

  /** Whether a message of a twin may be replaced by a lie about its certificate. */
  targets(envelope: number): boolean {
    return this.#target !== undefined && this.#lies.mayHoldCertificate(envelope)
  }

  /** Whether a lie has been delivered instead of this message, or the twin does not send the message at all. */
  replaces(envelope: number, to: number): boolean {
    const { twins, world } = this.#runner.setup
    const from = world.envelopes.from(envelope)
    if (this.#lieRate === 0 && this.#target === undefined) return false
    if (!twins.isTwin(from) || !this.#runner.isCorrect(to)) return false
    if (this.targets(envelope)) return this.#lieAboutCertificate(envelope, to)
    if (this.#told?.truth === world.envelopes.contentOf(envelope))
      return this.#random.bernoulli(0.8) && this.#moves.tell(this.#told, to)
    // The twin's code does not know of the lie. Its votes would get in before the echoes that support the lie.
    if (this.#told && this.#echoes) return true
    const lies =
      this.#target === undefined &&
      this.#lies.isLeft(this.#moves.run) &&
      this.#random.bernoulli(this.#lieRateFor(envelope))
    return lies && this.#lieAbout(envelope, from, to)
  }

  /** A twin gains most by choosing one kind of message, and being honest in the others. */
  #lieRateFor(envelope: number): number {
    const kind = this.#runner.setup.world.envelopes.kindOf(envelope)
    if (this.#moves.run.decision !== 0 && this.#lies.hasCertificate(envelope)) return 0.6
    return this.#liedKind === undefined ? this.#lieRate : kind === this.#liedKind ? 0.9 : 0
  }

  #lieAbout(truth: number, twin: number, to: number): boolean {
    const { run } = this.#moves
    const lie = this.#lies.about(run, truth, twin, to)
    if (!lie || !this.#moves.tell(lie, to)) return false
    this.#told = { ...lie, truth: this.#runner.setup.world.envelopes.contentOf(truth) }
    run.lies += 1
    run.cost += 1
    return true
  }

  #lieAboutCertificate(truth: number, to: number): boolean {
    const { run } = this.#moves
    const content = this.#runner.setup.world.envelopes.contentOf(truth)
    if (!this.#certificateLies.has(content) && this.#lies.isLeft(run)) {
      const { view, views } = this.#target as Target<N>
      const { isOfLeader } = views.phaseOf(truth)
      const lies = isOfLeader || this.#random.bernoulli(0.6)
      const found = lies ? this.#lies.aboutCertificate(run, truth, to, view, isOfLeader) : undefined
      this.#certificateLies.set(content, found?.lie)
      if (found) run.lies += 1
      if (found?.misleads) {
        this.#told = { ...found.lie, truth: content }
        this.#echoes = true
      }
    }
    const lie = this.#certificateLies.get(content)
    return lie !== undefined && this.#moves.tell(lie, to)
  }

  /** A twin sends a variant of its message that passes a test, such as a vote for nothing. */
  sendsVariant(truth: number, to: number, isWanted: (envelope: number) => boolean): boolean {
    const { run } = this.#moves
    const mayLie = this.#lies.isLeft(run) && this.#runner.isCorrect(to)
    const lie = mayLie ? this.#lies.variant(run, truth, to, isWanted) : undefined
    if (!lie || !this.#moves.tell(lie, to)) return false
    run.lies += 1
    return true
  }

  /** A twin sends a variant of any earlier message, also of one from a correct node. */
  unprompted(network: RoundNetwork<N>): boolean {
    const random = this.#random
    const { run } = this.#moves
    const { twins, world } = this.#runner.setup
    const truth = this.#lies.isLeft(run) ? this.#lies.anySent(run) : undefined
    if (truth === undefined) return false
    const twin = random.pick(world.nodes.filter((node) => twins.isTwin(node)))
    const to = random.pick(world.nodes)
    if (!this.#lieAbout(truth, twin, to)) return false
    for (const other of random.bernoulli(0.5) ? world.nodes : [])
      if (other !== to && network.includes(other))
        this.#moves.tell(this.#told as PreparedLie, other)
    return true
  }

  /** Before a message between correct nodes arrives, the twins may send it as their own. */
  echo(envelope: number, to: number): void {
    const runner = this.#runner
    const { twins, world } = runner.setup
    if (!this.#echoes || !runner.isCorrect(to) || !runner.isCorrect(world.envelopes.from(envelope)))
      return
    for (const twin of twins.withoutSides) {
      const lie = this.#lies.echo(this.#moves.run, envelope, twin)
      if (lie) this.#moves.tell(lie, to)
    }
  }
}
