import { spawnSync } from 'node:child_process'
import { join } from 'node:path'

export function runCalibration(...flags: string[]) {
  const program = join(import.meta.dirname, '../../calibration.bench.ts')
  return spawnSync(process.execPath, [program, ...flags], {
    encoding: 'utf8',
  })
}
