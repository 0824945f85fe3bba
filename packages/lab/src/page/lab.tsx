import { homeMicros, homeScene, homeStartMicros } from '../state/home-scene.ts'
import { type PageAddress, rememberAddress } from '../state/page-address.ts'
import { Session } from '../state/session.ts'
import { lazy } from '../ui/lazy.tsx'
import { showError } from '../ui/notice.ts'
import { useOwned } from '../ui/use-owned.ts'
import { isNarrow } from '../ui/viewport.ts'
import { RunViews } from './run-views.tsx'
import { Sentence } from './scenario/sentence.tsx'
import { Top } from './top.tsx'

const DrawnNote = lazy(() => import('./scenario/drawn-note.tsx'))

/** The main screen: a scenario, and every view of its run. */
export function Lab({ address }: { readonly address: PageAddress }) {
  const { run, edits, injector } = useOwned(() => sessionAt(address))
  const sentence = <Sentence edits={edits} />
  return (
    <>
      <Top screen="Lab" address={() => edits.address}>
        {!isNarrow.value && sentence}
      </Top>
      <RunViews run={run} injector={injector} sentence={sentence}>
        {run.player.recording.value.scenario?.chaos && <DrawnNote edits={edits} />}
      </RunViews>
    </>
  )
}

function sessionAt(address: PageAddress): Session {
  if (address.settings.length > 0) return new Session(address, rememberAddress)
  if (address.atMicros !== undefined)
    return new Session({ ...address, settings: homeScene }, rememberAddress)
  const session = new Session({ settings: homeScene, atMicros: homeStartMicros }, rememberAddress)
  playHome(session).catch(showError)
  return session
}

/** The opening scene is recorded at build time, so it plays before the simulator has loaded. */
async function playHome({ run, edits }: Session): Promise<void> {
  const recording = await (await fetch('home-recording.json')).json()
  if (edits.settings.peek() !== homeScene) return
  if (!run.isReady.peek()) run.show(recording, homeStartMicros)
  run.player.playTo(homeMicros, 5)
}
