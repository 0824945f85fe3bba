import { type Challenge, challenges, type Hint } from './challenges.ts'
import { differenceOf } from './difference.ts'
import { maxActions, type Run, readFragment } from './link.ts'
import { narrationOf } from './narration.ts'
import { type Action, type ProtocolName, protocolNames, stranger } from './network/actions.ts'
import { nodesWith, type Snapshot } from './network/snapshot.ts'
import { Replay } from './replay.ts'

/** The controls that appear only when they are needed, in the order in which they do. */
const controls = ['wait', 'protocols', 'cheat', 'switches', 'stranger'] as const
type Control = (typeof controls)[number]

const startOf = (challenge: number): Run => ({
  challenge,
  protocol: (challenges[challenge] as Challenge).protocol,
  actions: [],
})

/** What the reader has done in the sandbox, and what the page says about it. */
export class Session {
  run = startOf(0)
  /** Why a link or an action was refused. */
  problem: string | undefined
  hasBegun = false
  /** How many of the controls have appeared. */
  #offered = 0
  /** The protocol that the reader has just switched from. */
  #comparedWith: ProtocolName | undefined
  /** The protocols under which the reader has seen these actions. */
  readonly #seen = new Set<ProtocolName>()
  readonly #solved = new Set<Challenge>()
  /** The runs that a new start has replaced, so that Undo can bring them back. */
  readonly #replaced: Run[] = []
  readonly #replays = {
    raft: new Replay('raft'),
    pbft: new Replay('pbft'),
    nakamoto: new Replay('nakamoto'),
  }

  get challenge(): Challenge {
    return challenges[this.run.challenge] as Challenge
  }

  get isSolved(): boolean {
    return this.#solved.has(this.challenge)
  }

  get isLastChallenge(): boolean {
    return this.challenge === challenges.at(-1)
  }

  get canUndo(): boolean {
    return this.run.actions.length + this.#replaced.length > 0
  }

  get snapshot(): Snapshot {
    return this.#endUnder(this.run.protocol).now
  }

  get narration(): string {
    const { protocol, actions } = this.run
    const action = actions.at(-1)
    if (!action)
      return 'The bank runs on five computers, called nodes. Each has a copy of the accounts.'
    if (this.#comparedWith)
      return differenceOf(this.snapshot, this.#endUnder(this.#comparedWith).now)
    return narrationOf({ action, ...this.#endUnder(protocol) }).join(' ')
  }

  /** After a win, the hints lead to its consequences, then to another protocol, and then on. */
  get hint(): Hint {
    const { snapshot, challenge } = this
    const hasWon = [...this.#seen].some((protocol) => challenge.isWon(this.#endUnder(protocol).now))
    if (!hasWon) return challenge.hint(snapshot)
    const isForked =
      snapshot.protocol === 'nakamoto' &&
      nodesWith(snapshot, 'A', 'final').length > 0 &&
      nodesWith(snapshot, 'B', 'final').length > 0
    if (isForked && snapshot.isCut)
      return { text: 'Who keeps the money when the network heals?', control: { kind: 'heal' } }
    if (isForked)
      return {
        text: 'The two chains are equally long. The next block decides.',
        control: { kind: 'wait' },
      }
    if (this.#seen.size === 1 && !this.isLastChallenge)
      return {
        text: 'What would the same actions do under another protocol?',
        control: snapshot.protocol === 'nakamoto' ? 'raft' : 'nakamoto',
      }
    return this.isLastChallenge
      ? { text: 'The network is yours. Try anything.' }
      : { text: 'Try more here, or go on to the next challenge.', control: 'next' }
  }

  offers(control: Control): boolean {
    return controls.indexOf(control) < this.#offered
  }

  showAllControls(): void {
    this.#offered = controls.length
  }

  /** Shows the run of a link. Returns false if the fragment is not the sandbox's. */
  open(fragment: string): boolean {
    const { run, problem } = readFragment(fragment)
    if (run) this.#replace(run)
    if (problem) this.problem = problem
    return (run ?? problem) !== undefined
  }

  act(action: Action): void {
    const actions = [...this.run.actions, action]
    if (actions.length <= maxActions) this.#show({ ...this.run, actions })
    else this.problem = `A run can have at most ${maxActions} actions. Undo some, or start again.`
  }

  switchTo(protocol: ProtocolName): void {
    const from = this.run.protocol
    this.#show({ ...this.run, protocol })
    this.#comparedWith = from
  }

  undo(): void {
    const { actions } = this.run
    if (actions.length > 0) this.#show({ ...this.run, actions: actions.slice(0, -1) })
    else this.#show(this.#replaced.pop() ?? this.run)
  }

  restart(): void {
    this.#replace({ ...this.run, actions: [] })
  }

  /** The first challenge follows the last. */
  nextChallenge(): void {
    this.#replace(startOf((this.run.challenge + 1) % challenges.length))
  }

  /** Does a little of the work that the next action or switch would need. Returns false if none is left. */
  prepare(): boolean {
    const { protocol, actions } = this.run
    return [protocol, ...protocolNames].some((name) => this.#replays[name].catchUp(actions))
  }

  #endUnder(protocol: ProtocolName) {
    return this.#replays[protocol].endOf(this.run.actions)
  }

  #replace(run: Run): void {
    if (this.hasBegun) this.#replaced.push(this.run)
    this.#show(run)
  }

  #show(run: Run): void {
    if (run.actions !== this.run.actions) this.#seen.clear()
    this.#seen.add(run.protocol)
    this.run = run
    this.problem = undefined
    this.#comparedWith = undefined
    this.hasBegun = true
    if (this.challenge.isWon(this.snapshot)) this.#solved.add(this.challenge)
    this.#offered = Math.max(
      this.#offered,
      controls.findLastIndex((control) => this.#needs(control)) + 1,
    )
  }

  /** A run from a link also needs the controls that made it. */
  #needs(control: Control): boolean {
    const { challenge, protocol, actions } = this.run
    const has = (kind: Action['kind']) => actions.some((action) => action.kind === kind)
    switch (control) {
      case 'wait':
        return has('pay') || has('wait')
      case 'protocols':
        return this.isSolved
      case 'cheat':
        return protocol !== 'nakamoto' || has('cheat')
      case 'switches':
        return challenge > 0 || has('off')
      case 'stranger':
        return (
          this.isLastChallenge ||
          actions.some((action) => 'node' in action && action.node === stranger)
        )
    }
  }
}
