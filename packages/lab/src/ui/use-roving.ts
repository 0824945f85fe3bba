import type { RefObject } from 'preact'
import { useLayoutEffect } from 'preact/hooks'

const steps: { readonly [key: string]: number } = {
  ArrowRight: 1,
  ArrowDown: 1,
  ArrowLeft: -1,
  ArrowUp: -1,
}

/**
 * A roving tabindex: a group of buttons is one Tab stop, and the arrow keys move within it.
 * @param selector selects the buttons
 */
export function useRoving(group: RefObject<HTMLElement | null>, selector: string): void {
  // Runs after every render, because buttons appear and disappear as the cursor moves.
  useLayoutEffect(() => {
    const buttons = buttonsIn(group.current, selector)
    const current = buttons.find((button) => button.tabIndex === 0 && button.dataset.stop === '')
    stopAt(buttons, current ?? buttons[0])
  })
  useLayoutEffect(() => {
    const element = group.current
    if (!element) return undefined
    const press = (event: KeyboardEvent) => {
      const buttons = buttonsIn(element, selector)
      const index = buttons.indexOf(event.target as HTMLElement)
      const by = steps[event.key]
      if (index < 0 || by === undefined) return
      event.preventDefault()
      event.stopPropagation()
      const next = buttons[(index + by + buttons.length) % buttons.length]
      stopAt(buttons, next)
      next?.focus()
    }
    element.addEventListener('keydown', press)
    return () => element.removeEventListener('keydown', press)
  }, [group, selector])
}

function buttonsIn(group: HTMLElement | null, selector: string): HTMLElement[] {
  return group ? [...group.querySelectorAll<HTMLElement>(selector)] : []
}

function stopAt(buttons: readonly HTMLElement[], stop: HTMLElement | undefined): void {
  for (const button of buttons) {
    button.tabIndex = button === stop ? 0 : -1
    if (button === stop) button.dataset.stop = ''
    else delete button.dataset.stop
  }
}
