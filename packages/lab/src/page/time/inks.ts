import type { Tone } from '../period-tone.ts'

const names = [
  't1',
  't2',
  't3',
  't4',
  't5',
  'ink',
  'ink-3',
  'rule',
  'lane',
  'paper',
  'fault',
  'violation',
] as const

/** The style sheet's colours, resolved for the current light or dark scheme so that a canvas can use them. */
export type Inks = { readonly [name in (typeof names)[number] | Tone]: string }

export function inksOf(element: Element): Inks {
  const probe = document.createElement('span')
  element.append(probe)
  const colour = (name: string) => {
    probe.style.color = `var(--${name})`
    return getComputedStyle(probe).color
  }
  const inks = Object.fromEntries(names.map((name) => [name, colour(name)]))
  probe.remove()
  return { ...inks, none: inks['ink-3'] } as Inks
}
