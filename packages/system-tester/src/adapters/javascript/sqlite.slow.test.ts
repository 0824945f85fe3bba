import { readdirSync } from 'node:fs'
import { join } from 'node:path'
import { temporaryFolder } from '@quorate/operating-system/testing/temporary-folder'
import { expect, test } from 'vitest'
import { runOnTwoHosts } from './sockets/testing/two-hosts.ts'

test.each([
  ['opens a database', 'new DatabaseSync(path)'],
  ['copies a database', `new DatabaseSync('own.db').exec("vacuum into '" + path + "'")`],
])('the test stops before a host %s outside its directory', async (_, call) => {
  const folder = temporaryFolder()
  const server = `const { DatabaseSync } = await import('node:sqlite')
    const path = ${JSON.stringify(join(folder, 'outside.db'))}; ${call}`
  await expect(runOnTwoHosts({ server, client: '' })).rejects.toThrow(
    /was about to change .*outside\.db/,
  )
  expect(readdirSync(folder)).toEqual([])
})
