import { type ReadonlySignal, useSignal } from '@preact/signals'

/** The result of the last copy, which is shown for two seconds. */
export type Copied = 'not yet' | 'copied' | 'refused'

/** Puts text on the clipboard. */
export function useCopy(): [copied: ReadonlySignal<Copied>, copy: (text: string) => void] {
  const copied = useSignal<Copied>('not yet')
  const say = (how: Copied) => {
    copied.value = how
    setTimeout(() => {
      copied.value = 'not yet'
    }, 2_000)
  }
  const copy = (text: string) => {
    // A page that is served without TLS has no clipboard.
    if (!navigator.clipboard) return say('refused')
    navigator.clipboard.writeText(text).then(
      () => say('copied'),
      () => say('refused'),
    )
  }
  return [copied, copy]
}
