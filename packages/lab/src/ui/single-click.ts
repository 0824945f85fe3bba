/**
 * A capturing listener that ignores the second click of a double click. That click would repeat the action, or press
 * the button that has taken the place of the first.
 */
export function ignoreSecondClick(event: MouseEvent): void {
  if (event.detail < 2 || !(event.target as Element).closest('button')) return
  event.preventDefault()
  event.stopPropagation()
}
