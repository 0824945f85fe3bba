import { symlinkSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { temporaryFolder } from '@quorate/operating-system/testing/temporary-folder'
import { ProgramBuilds } from '@quorate/user-code/loader/program-builds'
import { expect, onTestFinished, test } from 'vitest'
import { nativeCommandOf } from './native-command.ts'

test('a script gets our loader although the path of this Node.js has a link, as it may on Windows', async () => {
  const directory = temporaryFolder()
  const [bin, link] = [join(directory, 'main.js'), join(directory, 'node')]
  writeFileSync(bin, "import './store'")
  const { execPath } = process
  symlinkSync(execPath, link)
  const builds = new ProgramBuilds()
  process.execPath = link
  onTestFinished(() => {
    process.execPath = execPath
    builds.close()
  })
  const { signal } = new AbortController()
  const { args } = await nativeCommandOf({ bin, args: [], directory }, signal, builds)
  expect(args).toContain('--import')
})
