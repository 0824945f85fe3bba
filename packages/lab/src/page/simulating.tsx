import { useEffect, useState } from 'preact/hooks'
import type { Run } from '../state/run.ts'
import { Loading } from '../ui/loading.tsx'

/** A page cannot tell a loop from a slow device, so after this time it only gives advice. */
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
    ? 'Simulating the run makes no progress.\nIf a protocol of yours loops,\nquorate run FILE names the line.'
    : 'Simulating the run…'
  return <Loading text={text} share={share} />
}
