import type { Micros } from '@quorate/protocol-api'
import { dismissTour, isTourDismissed } from '../state/first-visit.ts'
import { homeScene, partitionScene } from '../state/home-scene.ts'
import { isEmbedded, type PageAddress, rememberAddress } from '../state/page-address.ts'
import { Session } from '../state/session.ts'
import { lazy } from '../ui/lazy.tsx'
import { showError } from '../ui/notice.ts'
import { useOwned } from '../ui/use-owned.ts'
import { isNarrow } from '../ui/viewport.ts'
import { RunViews } from './run-views.tsx'
import { Sentence } from './scenario/sentence.tsx'
import { useStatedAddress } from './scenario/stated-address.ts'
import { OpenButton, Top } from './top.tsx'
import { tourStartMicros } from './tour/stops.ts'
import { Tour } from './tour/tour.tsx'

const ShortRunNote = lazy(() => import('./scenario/short-run-note.tsx'))

/** The main screen. A first visit without an address begins with the tour, whose run the full lab then takes over. */
export function Lab({ address }: { readonly address: PageAddress }) {
  const hasTour = () => isHome(address) && !isEmbedded && !isTourDismissed.value
  const session = useOwned(() =>
    sessionAt(address, hasTour() ? tourStartMicros : 0, (changed) => {
      // An address that names a run opens the full lab, so a reload or Back would end the tour.
      if (!hasTour()) rememberAddress(changed)
    }),
  )
  const leaveTour = () => {
    const { edits } = session
    if (edits.earlier.peek().length > 0) rememberAddress(edits.address)
    dismissTour()
    // The focused button disappears with the tour.
    requestAnimationFrame(() => document.querySelector<HTMLElement>('.play')?.focus())
  }
  return hasTour() ? <Tour session={session} onLeave={leaveTour} /> : <FullLab session={session} />
}

/** A scenario, and every view of its run. */
function FullLab({ session: { run, edits, injector } }: { readonly session: Session }) {
  useStatedAddress(run, edits)
  const sentence = <Sentence edits={edits} />
  return (
    <>
      <Top screen="Lab" address={() => edits.address} run={run}>
        {!isNarrow.value && sentence}
      </Top>
      <RunViews
        run={run}
        injector={injector}
        sentence={
          <>
            {sentence}
            {!isEmbedded && <OpenButton />}
          </>
        }
      >
        {edits.settings.value.length === 1 && <ShortRunNote edits={edits} />}
      </RunViews>
    </>
  )
}

function isHome({ settings, atMicros }: PageAddress): boolean {
  return settings.length === 0 && atMicros === undefined
}

/** @param homeMicros where the cursor starts if the address is empty */
function sessionAt(
  address: PageAddress,
  homeMicros: Micros,
  onChange: (address: PageAddress) => void,
): Session {
  if (address.settings.length > 0) return new Session(address, onChange)
  if (!isHome(address)) return new Session({ ...address, settings: partitionScene }, onChange)
  const session = new Session({ settings: homeScene, atMicros: homeMicros }, onChange)
  showHome(session, homeMicros).catch(showError)
  return session
}

/** The opening scene is recorded at build time, so it shows before the simulator has loaded. */
async function showHome({ run, edits }: Session, atMicros: Micros): Promise<void> {
  const recording = await (await fetch('home-recording.json')).json()
  if (edits.settings.peek() === homeScene && !run.isReady.peek()) run.show(recording, atMicros)
}
