import { useEffect, useState } from 'preact/hooks'
import type { Game } from './game.ts'
import { Playthrough } from './playthrough.ts'
import { loadProgress, saveProgress } from './progress.ts'

/** "Show me" waits this long after a move, and longer for each character of the narration. */
const showStepMs = 700
const readingMsPerCharacter = 22

interface Session<State> {
  readonly playthrough: Playthrough<State>
  solved: readonly string[]
  /** Whether "Show me" is playing. */
  isShowing: boolean
  /** Whether the moves come from "Show me" or from a link, which earns the reader no tick. */
  isBorrowed: boolean
  /** Whether the page's address had a solution that does not fit this figure. */
  hasBadLink: boolean
}

function openSession<State>(game: Game<State>, name: string): Session<State> {
  const playthrough = new Playthrough(game)
  const { address, solved, isBorrowed: wasBorrowed } = loadProgress(name)
  const linked = new URLSearchParams(location.search).get(name)
  const isOpened = playthrough.open(linked ?? address)
  const isBorrowed = (linked !== null || wasBorrowed) && playthrough.moves.length > 0
  return { playthrough, solved, isShowing: false, isBorrowed, hasBadLink: !isOpened && !!linked }
}

/** Once the reader moves on from a link's solution, a reload should bring back the reader's own moves. */
function forgetLink(name: string): void {
  const url = new URL(location.href)
  if (!url.searchParams.has(name)) return
  url.searchParams.delete(name)
  history.replaceState(null, '', url)
}

function recordProgress<State>(session: Session<State>, name: string): void {
  const { game, state, rulesOff, address, moves, planned } = session.playthrough
  if (game.rules === undefined) return
  if (moves.length + planned.length === 0) session.isBorrowed = false
  const [rule, ...others] = rulesOff
  if (rule && others.length === 0 && !session.isBorrowed && game.isWon(state))
    session.solved = [...new Set([...session.solved, rule.name])]
  forgetLink(name)
  saveProgress(name, { address, solved: session.solved, isBorrowed: session.isBorrowed })
}

/** A game as a figure's state. `name` is the figure's, under which addresses and progress keep it. */
export function useGame<State>(game: Game<State>, name: string, isVisible: boolean) {
  const [session] = useState(() => openSession(game, name))
  const [version, setVersion] = useState(0)
  const { playthrough } = session
  const act = (change: () => unknown) => {
    Object.assign(session, { isShowing: false, hasBadLink: false })
    change()
    recordProgress(session, name)
    setVersion((count) => count + 1)
  }
  const next = () => playthrough.nextMove !== undefined && playthrough.play(playthrough.nextMove)
  const show = () => {
    const { rules = [] } = game
    const unsolved = rules.find((rule) => !session.solved.includes(rule.name))
    const solution = playthrough.rulesOff[0] ?? unsolved ?? rules[0] ?? game.solution
    if (solution === undefined) return
    playthrough.plan(solution)
    Object.assign(session, { isShowing: true, isBorrowed: true })
  }

  useEffect(() => {
    if (!session.isShowing || !isVisible) return undefined
    const text = playthrough.moves.length > 0 ? game.narration(playthrough.state, undefined) : ''
    const step = () => {
      session.isShowing = next() && playthrough.planned.length > 0
    }
    const timer = setTimeout(() => act(step), showStepMs + readingMsPerCharacter * text.length)
    return () => clearTimeout(timer)
  }, [version, isVisible])

  return {
    ...session,
    play: (move: string) => act(() => playthrough.play(move)),
    back: () => act(() => playthrough.back()),
    next: () => act(next),
    restart: () => act(() => playthrough.restart()),
    toggleShow: () => act(session.isShowing ? () => {} : show),
    toggleSwitch: (switchName: string) =>
      act(() => {
        const switched = new Set(playthrough.switched)
        if (!switched.delete(switchName)) switched.add(switchName)
        playthrough.restart(switched)
      }),
  }
}

export type GameControl<State> = ReturnType<typeof useGame<State>>
