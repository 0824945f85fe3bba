import { signal } from '@preact/signals'

const narrow = matchMedia('(max-width: 1000px)')

/** Whether the window is only wide enough for one column. */
export const isNarrow = signal(narrow.matches)

narrow.addEventListener('change', () => {
  isNarrow.value = narrow.matches
})
