import { useLayoutEffect } from 'preact/hooks'
import type { Edits } from '../state/edits.ts'
import type { Player } from '../state/player.ts'

/** The players on the screen. The keys control the one that was mounted last. */
const players: Player[] = []

/** Global keyboard shortcuts. A focused control keeps the keys that it uses itself. */
export function useShortcuts(player: Player, edits?: Edits): void {
  useLayoutEffect(() => {
    const listen = (event: KeyboardEvent) => {
      if (player === players.at(-1) && press(event, player, edits)) event.preventDefault()
    }
    players.push(player)
    document.addEventListener('keydown', listen)
    return () => {
      players.splice(players.indexOf(player), 1)
      document.removeEventListener('keydown', listen)
    }
  }, [player, edits])
}

/** @returns whether the key did something */
function press(event: KeyboardEvent, player: Player, edits: Edits | undefined): boolean {
  const { key, shiftKey } = event
  const isIn = (selector: string) => (event.target as Element).closest(selector) !== null
  if (
    event.defaultPrevented ||
    event.altKey ||
    isIn('input:not([type=range]), select, textarea, dialog')
  )
    return false
  if (event.ctrlKey || event.metaKey) {
    if (!edits || key.toLowerCase() !== 'z') return false
    if (shiftKey) edits.redo()
    else edits.undo()
    return true
  }
  const act = actions[key]
  if (!act || (key === ' ' ? isIn('button, a, summary, article') : isIn('input'))) return false
  act(player, shiftKey)
  return true
}

const actions: { readonly [key: string]: (player: Player, isShifted: boolean) => void } = {
  ' ': (player) => player.toggle(),
  ArrowLeft: (player, isShifted) => (isShifted ? player.stepMark(-1) : player.step(-1)),
  ArrowRight: (player, isShifted) => (isShifted ? player.stepMark(1) : player.step(1)),
  Home: (player) => player.goTo(0),
  End: (player) => player.goToEnd(),
  Escape: (player) => {
    player.selection.value = undefined
  },
}
