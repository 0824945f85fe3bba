import { homeMicros, homeScene, homeStartMicros } from './home-scene.ts'
import { lazy } from './lazy.tsx'
import { type PageAddress, rememberAddress } from './page-address.ts'
import { RunViews } from './run-views.tsx'
import { Sentence } from './scenario/sentence.tsx'
import { Session } from './session.ts'
import { Top } from './top.tsx'
import { useOwned } from './use-owned.ts'
import { isNarrow } from './viewport.ts'
import { complain } from './visit.ts'

const DrawnNote = lazy(() => import('./scenario/drawn-note.tsx'))

/** The main screen: a scenario, and every view of its run. */
export function Lab({ address }: { readonly address: PageAddress }) {
  const { run, edits, hand } = useOwned(() => sessionAt(address))
  const sentence = <Sentence edits={edits} />
  return (
    <>
      <Top screen="Lab" address={() => edits.address}>
        {!isNarrow.value && sentence}
      </Top>
      <RunViews run={run} hand={hand} sentence={sentence}>
        {run.player.film.value.scenario?.chaos && <DrawnNote edits={edits} />}
      </RunViews>
    </>
  )
}

function sessionAt(address: PageAddress): Session {
  if (address.settings.length > 0) return new Session(address, rememberAddress)
  if (address.atMicros !== undefined)
    return new Session({ ...address, settings: homeScene }, rememberAddress)
  const session = new Session({ settings: homeScene, atMicros: homeStartMicros }, rememberAddress)
  playHome(session).catch(complain)
  return session
}

/** The opening scene is recorded at build time, so it plays before the simulator has loaded. */
async function playHome({ run, edits }: Session): Promise<void> {
  const film = await (await fetch('home-film.json')).json()
  if (edits.settings.peek() !== homeScene) return
  if (!run.isReady.peek()) run.show(film, homeStartMicros)
  run.player.playTo(homeMicros, 5)
}
