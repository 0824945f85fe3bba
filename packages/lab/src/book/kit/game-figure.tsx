import type { ComponentChildren, ComponentType, RefObject } from 'preact'
import { useLayoutEffect, useState } from 'preact/hooks'
import { Button, onArrowKeys, StepButtons } from '../controls.tsx'
import type { FigureProps } from '../figure.ts'
import type { Game } from './game.ts'
import { Rules, Switch, Verdicts, ViewerSwitch } from './game-controls.tsx'
import './kit.css'
import { RichText } from './rich-text.tsx'
import { type GameControl, useGame } from './use-game.ts'
import { useNarrow } from './use-narrow.ts'

export interface PictureProps<State> {
  readonly state: State
  readonly play: (move: string) => void
  /** The node to whose view the picture is limited. */
  readonly viewer: number | undefined
  /** Whether to draw on a canvas that is 358 wide instead of 704. */
  readonly isNarrow: boolean
  /** Whether no move has been made. The picture then shows its hint. */
  readonly isUntouched: boolean
}

interface Views<State> {
  readonly Picture: ComponentType<PictureProps<State>>
  /** Buttons for moves that have no place in the picture. */
  readonly Actions?: ComponentType<PictureProps<State>>
}

/** A figure that the reader operates. Tests find its game in `game`. */
export function gameFigure<State>(game: Game<State>, views: Views<State>) {
  const Figure = (props: FigureProps) => <GameView {...props} {...views} game={game} />
  return Object.assign(Figure, { game })
}

function GameView<State>(props: FigureProps & Views<State> & { readonly game: Game<State> }) {
  const { game, name, Picture, Actions } = props
  const control = useGame(game, name, props.isVisible)
  const { state, moves } = control.playthrough
  const [viewer, setViewer] = useState<number>()
  const { root, isNarrow } = useNarrow()
  useKeptFocus(root)
  const shown = { state, play: control.play, viewer, isNarrow, isUntouched: moves.length === 0 }
  const limit = !game.isWon(state) && game.limit?.(state)
  const verdicts = game.verdicts?.(state) ?? []
  return (
    // biome-ignore lint/a11y/noStaticElementInteractions: the keys are shortcuts for buttons inside it
    <div class="game" ref={root} tabIndex={-1} onKeyDown={onArrowKeys(control.back, control.next)}>
      <header>
        <div class="game-title">
          <RichText text={game.title} />
        </div>
        {game.goal && (
          <p>
            <RichText text={game.goal} />
          </p>
        )}
      </header>
      <Picture {...shown} />
      <div aria-live="polite">
        <p class="game-narration">
          {control.hasBadLink && (
            <b class="fault">The moves in this link do not fit the figure. </b>
          )}
          <RichText text={game.narration(state, viewer)} />
          {limit && ` ${limit} Go back or start again to try something else.`}
        </p>
        {verdicts.length > 0 && <Verdicts verdicts={verdicts} />}
      </div>
      {Actions && (
        <div class="figure-controls game-actions">
          <Actions {...shown} />
        </div>
      )}
      <GameButtons control={control}>
        {game.viewers && (
          <ViewerSwitch viewers={game.viewers} viewer={viewer} onChange={setViewer} />
        )}
      </GameButtons>
      {game.rules && <Rules control={control} name={name} />}
    </div>
  )
}

function GameButtons<State>(props: {
  readonly control: GameControl<State>
  readonly children: ComponentChildren
}) {
  const { playthrough, isShowing, back, next, restart, toggleShow, toggleSwitch } = props.control
  const { game, moves, nextMove, switched } = playthrough
  return (
    <div class="figure-controls game-buttons">
      <StepButtons
        onBack={moves.length > 0 ? back : undefined}
        onNext={nextMove === undefined ? undefined : next}
      />
      <Button onClick={toggleShow}>{isShowing ? 'Pause' : 'Show me'}</Button>
      <Button kind="quiet" onClick={moves.length > 0 ? restart : undefined}>
        Start again
      </Button>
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

/** Keeps the keyboard in the figure when a move removes the element that had the focus. */
function useKeptFocus(root: RefObject<HTMLElement | null>): void {
  const hadFocus = root.current?.contains(document.activeElement)
  useLayoutEffect(() => {
    if (hadFocus && document.activeElement === document.body)
      root.current?.focus({ preventScroll: true })
  })
}
