import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'

/** Makes a folder for what several test files would each build, such as the site. It is deleted after the run. */
export default function setup(): () => void {
  const folder = mkdtempSync(join(tmpdir(), 'quorate-run-'))
  process.env.QUORATE_TEST_RUN_FOLDER = folder
  return () => rmSync(folder, { recursive: true, force: true })
}
