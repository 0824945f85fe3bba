import type { ComponentChildren, ComponentType, RefObject } from 'preact'
import { useLayoutEffect, useRef, useState } from 'preact/hooks'
import { BackButton, Button, NextButton, onArrowKeys } from '../controls.tsx'
import type { FigureProps } from '../figure.ts'
import { mayMove } from '../motion.ts'
import type { Game } from './game.ts'
import { Switch, Verdicts, ViewerSwitch } from './game-controls.tsx'
import './kit.css'
import { RichText } from './rich-text.tsx'
import { Lesson, OnlyRule, ReplayOffer, RuleChoice, RuleTools } from './rules.tsx'
import type { Session } from './session.ts'
import { type GameControl, useGame } from './use-game.ts'
import { useNarrow } from './use-narrow.ts'

export interface PictureProps<State> {
  readonly state: State
  readonly play: (move: string) => void
  /** The node to whose view the picture is limited. */
  readonly viewer: number | undefined
  /** Whether to draw on a canvas that is 358 wide instead of 704. */
  readonly isNarrow: boolean
  /** Whether the picture waits for its first move. It then shows its hint, and which button to press. */
  readonly isUntouched: boolean
  /** Whether the reader has made a move, even if it was taken back. Until then, settings stay hidden. */
  readonly hasBegun: boolean
}

interface Views<State> {
  readonly Picture: ComponentType<PictureProps<State>>
  /** Buttons for moves that have no place in the picture. The one to press next is `primary`. */
  readonly Actions?: ComponentType<PictureProps<State>>
  /** Whether "Next step" is the figure's own action. Otherwise it is one of the general controls. */
  readonly isStepped?: boolean
}

/** A figure that the reader operates. Tests find its game in `game`. */
export function gameFigure<State>(game: Game<State>, views: Views<State>) {
  const Figure = (props: FigureProps) => <GameView {...props} {...views} game={game} />
  return Object.assign(Figure, { game })
}

function GameView<State>(props: FigureProps & Views<State> & { readonly game: Game<State> }) {
  const { game, name, Picture, Actions, isStepped = false } = props
  const control = useGame(game, name, props.isVisible)
  const { session, play } = control
  const { state, moves } = session.playthrough
  const { hasBegun } = session
  const [viewer, setViewer] = useState<number>()
  const { root, isNarrow } = useNarrow()
  const isBreakIt = offersRuleChoice(game)
  useKeptFocus(root)
  useVisibleBoard(root, session)
  const isChoosing = isBreakIt && session.chosenRules.length === 0
  const isUntouched = moves.length === 0 && !isChoosing
  const shown = { state, play, viewer, isNarrow, isUntouched, hasBegun }
  return (
    // biome-ignore lint/a11y/noStaticElementInteractions: the keys are shortcuts for buttons inside it
    <div
      class={hasBegun ? 'game has-begun' : 'game'}
      ref={root}
      tabIndex={-1}
      onKeyDown={onArrowKeys(control.back, control.next)}
    >
      <Header game={game} />
      {isBreakIt && <RuleChoice control={control} />}
      <Picture {...shown} />
      <Outcome session={session} viewer={viewer} />
      {(hasBegun || !isChoosing) && <OwnActions {...{ control, shown, Actions, isStepped }} />}
      {hasBegun && game.rules && !isBreakIt && <OnlyRule control={control} />}
      {hasBegun && (
        <GeneralControls control={control} hasNext={!isStepped}>
          {game.viewers && (
            <ViewerSwitch viewers={game.viewers} viewer={viewer} onChange={setViewer} />
          )}
        </GeneralControls>
      )}
      {session.endedReplay?.kind === 'blocked' && <Lesson replay={session.endedReplay} />}
      {hasBegun && isBreakIt && <RuleTools control={control} name={name} />}
    </div>
  )
}

/** The buttons under the picture. After a win in "Break it", the replay takes their place. */
function OwnActions<State>(props: {
  readonly control: GameControl<State>
  readonly shown: PictureProps<State>
  readonly Actions: Views<State>['Actions']
  readonly isStepped: boolean
}) {
  const { control, shown, Actions, isStepped } = props
  const { playthrough, beatenRule } = control.session
  const { game, nextMove } = playthrough
  if (beatenRule && offersRuleChoice(game))
    return <ReplayOffer control={control} rule={beatenRule} />
  return (
    <div class="figure-controls game-actions">
      {isStepped && (
        <NextButton kind="primary" onClick={nextMove === undefined ? undefined : control.next} />
      )}
      {Actions && <Actions {...shown} />}
    </div>
  )
}

function offersRuleChoice<State>({ rules = [] }: Game<State>): boolean {
  return rules.length > 1
}

function Header<State>({ game: { title, goal } }: { readonly game: Game<State> }) {
  return (
    <header>
      <div class="game-title">
        <RichText text={title} />
      </div>
      {goal && (
        <p>
          <RichText text={goal} />
        </p>
      )}
    </header>
  )
}

function Outcome<State>(props: {
  readonly session: Session<State>
  readonly viewer: number | undefined
}) {
  const { session, viewer } = props
  const { game, state } = session.playthrough
  const limit = !game.isWon(state) && game.limit?.(state)
  const verdicts = game.verdicts?.(state) ?? []
  return (
    <div aria-live="polite">
      <p class="game-narration">
        <Notice session={session} />
        <RichText text={game.narration(state, viewer)} />
        {limit && ` ${limit} Go back or start again to try something else.`}
      </p>
      {verdicts.length > 0 && <Verdicts verdicts={verdicts} />}
    </div>
  )
}

const linkNotices = {
  'does-not-fit': 'The moves in this link do not fit the figure.',
  shown: 'The moves in this link come from “Show me”.',
}
const replayNotices = {
  blocked: 'The rule blocks your attack here.',
  'still-wins': 'This attack wins even with that rule on.',
  unaffected: 'With the rule on, your moves have the same result.',
}

/** What the narration says first: where the moves come from, how a replay has ended, or that a rule is broken. */
function Notice<State>({ session }: { readonly session: Session<State> }) {
  const { link, endedReplay, beatenRule, playthrough } = session
  if (endedReplay) return <b>{replayNotices[endedReplay.kind]} </b>
  if (link) return <b class="fault">{linkNotices[link]} </b>
  return beatenRule && offersRuleChoice(playthrough.game) ? <b>You did it. </b> : null
}

function GeneralControls<State>(props: {
  readonly control: GameControl<State>
  readonly hasNext: boolean
  readonly children: ComponentChildren
}) {
  const { session, back, next, restart, restore, toggleShow, toggleSwitch } = props.control
  const { game, moves, nextMove, switched } = session.playthrough
  return (
    <div class="figure-controls game-buttons">
      <BackButton onClick={moves.length > 0 ? back : undefined} />
      {props.hasNext && <NextButton onClick={nextMove === undefined ? undefined : next} />}
      <Button kind="quiet" onClick={toggleShow}>
        {session.isPlaying ? 'Pause' : 'Show me'}
      </Button>
      <Button kind="quiet" onClick={moves.length > 0 ? restart : undefined}>
        Start again
      </Button>
      {session.replaced !== undefined && (
        <Button kind="quiet" onClick={restore}>
          Restore my moves
        </Button>
      )}
      <div class="game-switches">
        {game.options?.map(({ name, label }) => (
          <Switch key={name} isOn={switched.has(name)} onToggle={() => toggleSwitch(name)}>
            {label}
          </Switch>
        ))}
        {props.children}
      </div>
    </div>
  )
}

/** A switch starts a new run, whose picture may be above the screen, since a figure can be taller than a phone. */
function useVisibleBoard<State>(
  root: RefObject<HTMLElement | null>,
  session: Session<State>,
): void {
  const isDrawn = useRef(false)
  const [rulesOff, chosen] = [session.playthrough.rulesOff, session.chosenRules].map((rules) =>
    rules.map(({ name }) => name).join(),
  )
  useLayoutEffect(() => {
    if (isDrawn.current && root.current && root.current.getBoundingClientRect().top < 0)
      root.current.scrollIntoView({ behavior: mayMove() ? 'smooth' : 'instant' })
    isDrawn.current = true
  }, [rulesOff, chosen])
}

/** Keeps the keyboard in the figure when a move removes the element that had the focus. */
function useKeptFocus(root: RefObject<HTMLElement | null>): void {
  const hadFocus = root.current?.contains(document.activeElement)
  useLayoutEffect(() => {
    if (hadFocus && document.activeElement === document.body)
      root.current?.focus({ preventScroll: true })
  })
}
