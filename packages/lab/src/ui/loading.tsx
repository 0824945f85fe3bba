import { percentText } from '@quorate/primitives/quantity'

/**
 * Says what the page is waiting for. It floats over the middle of the nearest positioned ancestor, so it moves
 * nothing. `lab.html` has the same markup, for the time before the scripts have run.
 * @param share the progress, from 0 to 1
 */
export function Loading({ text, share = 0 }: { readonly text: string; readonly share?: number }) {
  return (
    <p class="loading" role="status">
      {text}
      {/* A screen reader would otherwise announce every percent. */}
      {share > 0 && <span aria-hidden="true">{percentText(share, { maxDecimals: 0 })}</span>}
    </p>
  )
}
