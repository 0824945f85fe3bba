import { useEffect, useState } from 'preact/hooks'
import type { Run } from '../state/run.ts'
import { Loading } from '../ui/loading.tsx'

/** The page cannot tell an endless loop from a slow device, so it gives advice and keeps waiting. */
const maxSilenceMs = 15_000

/** Shows the progress of the simulator while the page waits for it. */
export function Simulating({ run }: { readonly run: Run }) {
  return run.isBusy.value ? <Progress share={run.share.value} /> : null
}

function Progress({ share }: { readonly share: number }) {
  const [isStalled, setStalled] = useState(false)
  useEffect(() => {
    setStalled(false)
    const timer = setTimeout(() => setStalled(true), maxSilenceMs)
    return () => clearTimeout(timer)
  }, [share])
  const text = isStalled
    ? 'Simulating the run is taking unusually long.\nIf your protocol has an endless loop,\nquorate run FILE names the line.'
    : 'Simulating the run…'
  return <Loading text={text} share={share} />
}
