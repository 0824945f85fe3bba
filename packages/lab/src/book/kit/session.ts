import type { Game, Rule } from './game.ts'
import { Playthrough } from './playthrough.ts'
import type { Attempt, Progress } from './progress.ts'
import { type Replay, replayWith } from './replay.ts'

/** Of a longer attack, only the end is animated. */
const maxAnimatedMoves = 12

/** A reader at a figure: the playthrough, whose moves it has, and what the figure's buttons and switches do. */
export class Session<State> {
  readonly playthrough: Playthrough<State>
  solved: readonly string[]
  /** Whether the moves come from "Show me" or from a link, which earns the reader no tick. */
  isBorrowed: boolean
  /** The moves that "Show me" or a switch has replaced, until the reader begins another attempt. */
  replaced: Attempt | undefined
  /** What is special about the link that opened the figure. */
  link: 'does-not-fit' | 'shown' | undefined
  /** Set from the moment that a rule is turned back on, until the reader leaves the attack's moves. */
  replay: Replay | undefined
  /** Whether the planned moves are being played, for "Show me" or for a replay. */
  isPlaying = false
  /** Whether the reader has made a move or chosen a rule, even if that was taken back. */
  hasBegun = false
  /** The rules that the reader is attacking. A rule stays here while its attack is tried with the rule back on. */
  chosenRules: readonly Rule[] = []

  /** @param linked the figure's address in the page's URL, which takes precedence over the progress */
  constructor(game: Game<State>, progress: Progress, linked: string | null) {
    this.playthrough = new Playthrough(game)
    const isOpened = this.playthrough.open(linked ?? progress.address)
    this.solved = progress.solved
    this.replaced = progress.replaced
    this.isBorrowed = (linked !== null || progress.isBorrowed) && this.playthrough.moves.length > 0
    if (linked && !isOpened) this.link = 'does-not-fit'
    else if (linked && this.playthrough.isShown) this.link = 'shown'
    this.#noteChoices()
  }

  get progress(): Progress {
    const { solved, isBorrowed, replaced } = this
    return { address: this.playthrough.address, solved, isBorrowed, replaced }
  }

  /** The replay, while the figure stands at its last move. */
  get endedReplay(): Replay | undefined {
    return this.replay?.moves.length === this.playthrough.moves.length ? this.replay : undefined
  }

  /** The first rule that is turned off, once the attack has won without it. */
  get beatenRule(): Rule | undefined {
    const { game, state, rulesOff } = this.playthrough
    return game.isWon(state) ? rulesOff[0] : undefined
  }

  play(move: string): void {
    this.#change(() => this.playthrough.play(move))
    if (!this.playthrough.isShown && !this.replay) this.replaced = undefined
  }

  next(): void {
    const { nextMove } = this.playthrough
    if (nextMove !== undefined) this.play(nextMove)
  }

  back(): void {
    this.#change(() => this.playthrough.back())
  }

  restart(): void {
    this.replay = undefined
    this.#change(() => this.playthrough.restart())
  }

  /** Makes the next of the planned moves, and keeps playing if there are more. */
  advance(): void {
    this.next()
    this.isPlaying = this.playthrough.planned.length > 0
  }

  pause(): void {
    this.isPlaying = false
  }

  show(): void {
    const { game, rulesOff } = this.playthrough
    const unsolved = game.rules?.find((rule) => !this.solved.includes(rule.name))
    const solution = rulesOff[0] ?? unsolved ?? game.rules?.[0] ?? game.solution
    if (solution === undefined) return
    this.#replaceMoves(() => this.playthrough.plan(solution))
    this.isBorrowed = true
    this.isPlaying = true
  }

  restore(): void {
    const { replaced } = this
    if (replaced === undefined) return
    this.replaced = undefined
    this.replay = undefined
    this.isBorrowed = replaced.isBorrowed
    this.#change(() => this.playthrough.open(replaced.address))
  }

  toggleSwitch(name: string): void {
    const { playthrough, replay } = this
    const switched = new Set(playthrough.switched)
    if (!switched.delete(name)) switched.add(name)
    const turnedOn = playthrough.rulesOff.find((rule) => rule.name === name)
    if (turnedOn && playthrough.moves.length > 0) this.#startReplay(turnedOn, switched)
    else if (replay?.rule.name === name) this.#replaceMoves(() => playthrough.open(replay.attack))
    else this.#replaceMoves(() => this.#restartWith(switched))
  }

  /** Turns all rules back on, so that the reader can choose another. */
  chooseAgain(): void {
    this.#replaceMoves(() => this.playthrough.restart([]))
  }

  /** If the figure has only one rule, the reader's attempt was made for it, and so is played again without it. */
  #restartWith(switched: ReadonlySet<string>): void {
    const { playthrough } = this
    const { game, moves, isShown } = playthrough
    const keepsMoves = game.rules?.length === 1 && !game.options && !isShown
    if (!keepsMoves || !playthrough.restart(switched, moves)) playthrough.restart(switched)
  }

  #startReplay(rule: Rule, switched: ReadonlySet<string>): void {
    const { playthrough } = this
    const { isShown } = playthrough
    const replay = replayWith(rule, playthrough)
    const skipped = replay.moves.slice(0, -maxAnimatedMoves)
    this.#replaceMoves(() => {
      playthrough.restart(switched, skipped)
      playthrough.planned = replay.moves.slice(skipped.length)
      playthrough.isShown = isShown
    })
    this.replay = replay
    this.isPlaying = playthrough.planned.length > 0
  }

  #replaceMoves(replace: () => unknown): void {
    const { moves, address, isShown } = this.playthrough
    if (moves.length > 0 && !isShown && !this.replay)
      this.replaced = { address, isBorrowed: this.isBorrowed }
    this.replay = undefined
    this.#change(replace)
  }

  #change(change: () => unknown): void {
    change()
    const { rulesOff, moves, planned, isShown, address } = this.playthrough
    this.isPlaying = false
    if (!isShown || this.link !== 'shown') this.link = undefined
    if (moves.length + planned.length === 0) this.isBorrowed = false
    if (moves.some((move, index) => move !== this.replay?.moves[index])) this.replay = undefined
    if (address === this.replaced?.address) this.replaced = undefined
    const rule = this.beatenRule
    if (rule && rulesOff.length === 1 && !this.isBorrowed)
      this.solved = [...new Set([...this.solved, rule.name])]
    this.#noteChoices()
  }

  #noteChoices(): void {
    const { moves, planned, switched, rulesOff } = this.playthrough
    this.hasBegun ||= moves.length + switched.size > 0 || this.replaced !== undefined
    if (rulesOff.length > 0 || moves.length + planned.length === 0) this.chosenRules = rulesOff
  }
}
