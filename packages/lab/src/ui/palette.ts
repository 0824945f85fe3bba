import { signal } from '@preact/signals'
import { headTones, type Tone } from './period-tone.ts'

const names = [
  ...headTones,
  'ink',
  'ink-2',
  'ink-3',
  'rule',
  'lane',
  'paper',
  'fault',
  'violation',
] as const

/** The style sheet's colours, resolved for the current light or dark scheme so that a canvas can use them. */
export type Palette = { readonly [name in (typeof names)[number] | Tone]: string }

function paletteOf(element: Element): Palette {
  const probe = document.createElement('span')
  element.append(probe)
  const colour = (name: string) => {
    probe.style.color = `var(--${name})`
    return getComputedStyle(probe).color
  }
  const palette = Object.fromEntries(names.map((name) => [name, colour(name)]))
  probe.remove()
  return { ...palette, none: palette['ink-3'] } as Palette
}

const palette = signal(paletteOf(document.body))

matchMedia('(prefers-color-scheme: dark)').addEventListener('change', () => {
  palette.value = paletteOf(document.body)
})

/** The colours for a canvas; they change when the page turns dark or light. */
export function usePalette(): Palette {
  return palette.value
}
