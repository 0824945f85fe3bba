import { execFileSync } from 'node:child_process'
import { expect, test } from 'vitest'
import { runOnTwoHosts, selfSignedPem } from './testing/two-hosts.ts'

const cases = new URL('./testing/conformance/all-cases.mjs', import.meta.url).href

test('a program sees the same events and errors on virtual sockets as on real ones', async () => {
  const run = `(await import('${cases}')).transcripts(${JSON.stringify(selfSignedPem())})`
  const script = `console.log(JSON.stringify(await ${run}))`
  const real = execFileSync(process.execPath, ['--input-type=module', '--eval', script])
  const { value } = await runOnTwoHosts({ client: `return ${run}` })
  expect(value).toEqual(JSON.parse(String(real)))
})
