import { addAll, maxOf } from '@quorate/primitives/long-lists'
import { pluralize } from '@quorate/primitives/quantity'
import { type Challenge, challenges, type Hint } from './challenges.ts'
import { differenceOf } from './difference.ts'
import { fragmentOf, maxActions, type Run, readFragment } from './link.ts'
import { narrationOf } from './narration.ts'
import {
  type Action,
  type ProtocolName,
  protocolNames,
  samsShares,
  stranger,
} from './network/actions.ts'
import { isForked, type Snapshot } from './network/snapshot.ts'
import type { Progress } from './progress.ts'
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
  /** The share of the power with which Sam will begin to cheat, in percent. */
  chosenShare = 60
  /** True until the reader changes a run that a link has brought. */
  isFromLink = false
  /** The whole run, while the reader steps through it after `rewind`. */
  watched: Run | undefined
  /** How many of the controls have appeared. */
  #offered = 0
  /** The actions that Redo can bring back, the next one last. */
  readonly #undone: Action[] = []
  readonly #solved = new Set<number>()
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
    return this.#solved.has(this.run.challenge)
  }

  get isLastChallenge(): boolean {
    return this.challenge === challenges.at(-1)
  }

  get canUndo(): boolean {
    return this.run.actions.length + this.#replaced.length > 0
  }

  get canRedo(): boolean {
    return this.#undone.length > 0
  }

  get snapshot(): Snapshot {
    return this.#endUnder(this.run.protocol)
  }

  get narration(): string {
    const { protocol, actions, comparedWith } = this.run
    const action = actions.at(-1)
    const [before, now] = this.#replays[protocol].snapshotsOf(actions).slice(-2)
    if (!action || !before || !now)
      return 'The bank runs on five computers, called nodes. Each has a copy of the accounts.'
    if (comparedWith) return differenceOf(now, this.#endUnder(comparedWith))
    return narrationOf({ action, before, now }).join(' ')
  }

  /** After a win, the hints lead to its consequences, then to another protocol, and then on. */
  get hint(): Hint {
    const { snapshot, challenge, isLastChallenge } = this
    const done = this.run.actions.length
    if (this.isFromLink)
      return {
        text: `This is the end of a recorded run of ${pluralize(done, 'action')}.`,
        control: 'rewind',
      }
    if (this.watched)
      return {
        text: `You have seen ${done} of ${done + this.#undone.length} actions.`,
        control: 'redo',
      }
    if (!challenge.isWon(snapshot)) {
      const hint = challenge.hint(snapshot)
      if (this.isSolved && hint.control === 'restart')
        return { text: `${hint.text} Or go on to the next challenge.`, control: 'next' }
      if (!this.#isWon) return hint
    }
    if (snapshot.protocol === 'nakamoto' && isForked(snapshot))
      return snapshot.isCut
        ? { text: 'Who keeps the money when the network heals?', control: { kind: 'heal' } }
        : {
            text: 'The two chains are equally long. The next block decides.',
            control: { kind: 'wait' },
          }
    if (isLastChallenge) return { text: 'That was the last challenge. The network is yours.' }
    if (this.run.comparedWith)
      return { text: 'Try more here, or go on to the next challenge.', control: 'next' }
    return {
      text: 'What would the same actions do under another protocol?',
      control: snapshot.protocol === 'nakamoto' ? 'raft' : 'nakamoto',
    }
  }

  /** Whether the actions win under the protocol that is shown, or under the one that it is compared with. */
  get #isWon(): boolean {
    const { protocol, comparedWith = protocol } = this.run
    return [protocol, comparedWith].some((name) => this.challenge.isWon(this.#endUnder(name)))
  }

  get progress(): Progress {
    return { fragment: fragmentOf(this.run), solved: [...this.#solved], offered: this.#offered }
  }

  /** Brings back what does not follow from the run: an earlier run may have won, or needed other controls. */
  restore({ solved, offered }: Progress): void {
    this.hasBegun = true
    for (const challenge of solved) this.#solved.add(challenge)
    this.#offered = Math.max(this.#offered, offered)
  }

  offers(control: Control): boolean {
    return controls.indexOf(control) < this.#offered
  }

  showAllControls(): void {
    this.#offered = controls.length
  }

  /** Shows the run of a link. */
  open(fragment: string): void {
    const { run, problem } = readFragment(fragment)
    if (run && fragmentOf(run) !== fragmentOf(this.run)) {
      this.#replace(run)
      this.isFromLink = run.actions.length > 0
    }
    this.problem = problem
  }

  act(action: Action): void {
    if (this.run.actions.length >= maxActions) {
      this.problem = `A run can have at most ${maxActions} actions. Undo some, or start again.`
      return
    }
    this.#undone.length = 0
    this.#show(this.#runWith([...this.run.actions, action]))
  }

  switchTo(protocol: ProtocolName): void {
    this.#show({ ...this.run, protocol, comparedWith: this.run.protocol })
  }

  undo(): void {
    const { actions } = this.run
    const action = actions.at(-1)
    if (action) this.#undone.push(action)
    else this.#undone.length = 0
    this.#show(action ? this.#runWith(actions.slice(0, -1)) : (this.#replaced.pop() ?? this.run))
  }

  redo(): void {
    const { watched } = this
    const run = this.#runWith([...this.run.actions, ...this.#undone.splice(-1)])
    // A watched run ends with its comparison.
    this.#show(!this.canRedo && watched?.protocol === run.protocol ? watched : run)
  }

  restart(): void {
    this.#replace(this.#runWith([]))
  }

  /** Goes back to the start, from where Redo shows the run step by step. */
  rewind(): void {
    addAll(this.#undone, [...this.run.actions].reverse())
    this.watched = this.run
    this.#show(this.#runWith([]))
  }

  /** Does what the hint suggests. */
  followHint(): void {
    const { control } = this.hint
    if (typeof control === 'object') this.act(control)
    else if (control === 'cheat') this.act({ kind: 'cheat', percent: this.chosenShare })
    else if (control === 'more power') this.act({ kind: 'cheat', percent: maxOf(samsShares) })
    else if (control === 'restart') this.restart()
    else if (control === 'rewind') this.rewind()
    else if (control === 'redo') this.redo()
    else if (control === 'next') this.nextChallenge()
    else if (control) this.switchTo(control)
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

  #endUnder(protocol: ProtocolName): Snapshot {
    return this.#replays[protocol].snapshotsOf(this.run.actions).at(-1) as Snapshot
  }

  #runWith(actions: readonly Action[]): Run {
    return { challenge: this.run.challenge, protocol: this.run.protocol, actions }
  }

  #replace(run: Run): void {
    if (this.hasBegun) this.#replaced.push(this.run)
    this.#undone.length = 0
    this.#show(run)
  }

  #show(run: Run): void {
    this.run = run
    this.problem = undefined
    this.hasBegun = true
    this.isFromLink = false
    if (!this.canRedo) this.watched = undefined
    if (this.#isWon) this.#solved.add(run.challenge)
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
        return this.isSolved || this.run.comparedWith !== undefined
      case 'cheat':
        return protocol !== 'nakamoto' || has('cheat') || this.hint.control === 'cheat'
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
