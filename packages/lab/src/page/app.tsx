import { textOf } from '../setting-texts.ts'
import { Lab } from './lab.tsx'
import { lazy } from './lazy.tsx'
import { Top } from './top.tsx'
import { visit } from './visit.ts'

const OpenedFilm = lazy(() => import('./opened/opened-film.tsx'))

/** The other screens, keyed by the address setting that selects each. */
const screens = {
  compare: lazy(() => import('../compare/compare-screen.tsx')),
  learn: lazy(() => import('../learn/learn-screen.tsx')),
  challenge: lazy(() => import('../learn/challenge-screen.tsx')),
}

/** Chooses the screen. Each navigation creates a new one. */
export function App() {
  const shown = visit.value
  if (!shown)
    return (
      <>
        <Top screen="Lab" />
        <main />
      </>
    )
  if ('film' in shown) return <OpenedFilm key={shown} {...shown} />
  const named = Object.entries(screens).find(([name]) => textOf(shown.settings, name) !== undefined)
  const Screen = named?.[1] ?? Lab
  return <Screen key={shown} address={shown} />
}
