import { useLayoutEffect, useRef } from 'preact/hooks'
import { mayMove } from '../motion.ts'
import type { SandboxControl } from './use-session.ts'

/**
 * The sandbox is taller than a phone's screen. After each change, this scrolls to what the reader should read next. That
 * also gets the focus if the pressed button has disappeared.
 */
export function useFollowing(
  root: { readonly current: HTMLElement | null },
  { session, version }: SandboxControl,
): void {
  const shownChallenge = useRef(session.challenge)
  useLayoutEffect(() => {
    const isNewChallenge = shownChallenge.current !== session.challenge && !session.isFromLink
    shownChallenge.current = session.challenge
    if (version === 0 && !session.isFromLink) return
    const selector = `.sandbox-problem, ${isNewChallenge ? 'header' : '.sandbox-story'}`
    const target = root.current?.querySelector<HTMLElement>(selector)
    if (isNewChallenge || document.activeElement === document.body)
      target?.focus({ preventScroll: true })
    target?.scrollIntoView({
      block: isNewChallenge ? 'start' : 'nearest',
      behavior: mayMove() ? 'smooth' : 'instant',
    })
  }, [version])
}
