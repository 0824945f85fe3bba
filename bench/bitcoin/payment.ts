/**
 * The elapsed time from typing `up bitcoin` until `submit` reports the first payment in a block, at the default
 * spacing. Each round starts a new network.
 */
import { maxOf } from '@quorate/protocol-api'
import { median } from '../service/table.ts'
import { sized } from '../size.ts'
import { nowSeconds } from './observation.ts'
import { startNetwork } from './processes.ts'
import { report } from './report.ts'

const rounds = sized(11, 1)

export async function measure(): Promise<void> {
  const upSeconds: number[] = []
  const paidSeconds: number[] = []
  for (let round = 0; round < rounds; round += 1) {
    const start = nowSeconds()
    const { submit, stop } = await startNetwork(sized(undefined, 1))
    upSeconds.push(nowSeconds() - start)
    await submit('alice pays bob 5')
    paidSeconds.push(nowSeconds() - start)
    await stop()
  }
  report(`network ready, median of ${rounds}, s`, median(upSeconds))
  report(`first payment in a block, median of ${rounds}, s`, median(paidSeconds), { max: 30 })
  report('first payment in a block, slowest, s', maxOf(paidSeconds))
}
