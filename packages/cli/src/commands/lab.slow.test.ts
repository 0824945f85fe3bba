import { type ChildProcess, spawn } from 'node:child_process'
import { once } from 'node:events'
import { cpSync, existsSync, readFileSync, statSync, writeFileSync } from 'node:fs'
import { request } from 'node:http'
import { delimiter, join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { appFolder } from '@quorate/lab'
import {
  chromiumFound,
  launchChromium,
  unlessFound,
} from '@quorate/operating-system/testing/chromium'
import { temporaryFolder } from '@quorate/operating-system/testing/temporary-folder'
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from 'vitest'
import { appFiles } from '../lab/app-files.ts'
import {
  interruptedOnceListening,
  interruptedWhilePrinting,
} from '../process/testing/early-interruptions.ts'
import { bundled, launcher, quorate, quorateIn, start } from '../testing/command.ts'

const example = new URL('first-come.ts', import.meta.url)

// The bundle of the tests has no lab, so it gets the checkout's. `main-jobs.test.ts` serves the lab from the sources.
beforeAll(() => {
  // This builds the lab if it is out of date.
  appFiles()
  cpSync(appFolder, bundled('lab'), { recursive: true })
})

/** Starts the lab, and waits for its address. */
async function startLab(
  words: readonly string[] = [],
  cwd?: string,
): Promise<{ lab: ChildProcess; url: string }> {
  const lab = spawn(process.execPath, [launcher, 'lab', '--no-open', ...words], {
    cwd,
    stdio: ['ignore', 'pipe', 'ignore'],
  })
  const [line] = await once(lab.stdout, 'data')
  return { lab, url: String(line).trim() }
}

/** No browser opens. */
const { DISPLAY: _, WAYLAND_DISPLAY: __, ...withoutScreen } = process.env

async function ended(lab: ChildProcess): Promise<unknown[]> {
  lab.kill('SIGINT')
  return await once(lab, 'exit')
}

/** Starts the lab with these arguments, and passes its address to `look`. */
async function withLab(
  words: readonly string[],
  look: (url: URL) => Promise<void>,
  folder?: string,
): Promise<void> {
  const { lab, url } = await startLab(words, folder)
  try {
    await look(new URL(url))
  } finally {
    await ended(lab)
  }
}

/** Requests a path with the token of the lab's link. */
const get = (path: string, url: URL) => fetch(new URL(path + url.search, url))
const read = async (path: string, url: URL) => await (await get(path, url)).text()

describe("the lab's URL encodes its input", () => {
  test('a protocol with the flags of a run', async () => {
    await withLab(['raft', '--nodes', '7', '--chaos', '--seed', '4'], async ({ hash }) => {
      expect(hash).toBe('#protocol=raft&nodes=7&seed=4&chaos&version=2')
    })
  })

  test('a protocol without flags, as a short wide-area run', async () => {
    await withLab(['mysticeti'], async ({ hash }) => {
      expect(hash).toMatch(/^#protocol=mysticeti&network=wan&.*&for=10s$/)
    })
  })

  test('a scenario file, by its settings or whole', async () => {
    const folder = temporaryFolder()
    writeFileSync(
      join(folder, 'plain.yaml'),
      'title: Mine\nprotocol: paxos\nfaults: [crash:0@1s]\n',
    )
    await withLab(
      ['plain.yaml'],
      async ({ hash }) => {
        expect(hash).toBe('#protocol=paxos&fault=crash:0@1s')
      },
      folder,
    )
    writeFileSync(join(folder, 'drawn.yaml'), 'protocol: paxos\nchaos: true\n')
    await withLab(
      ['drawn.yaml', '--seed', '3'],
      async (url) => {
        expect(url.hash).toBe('#file=opened/scenario.json')
        expect(JSON.parse(await read('opened/scenario.json', url))).toEqual({
          version: 2,
          protocol: 'paxos',
          chaos: true,
          seed: 3,
        })
      },
      folder,
    )
  })

  test('a history, as the recording of its check', async () => {
    const folder = temporaryFolder()
    writeFileSync(
      join(folder, 'a b.jsonl'),
      '{"process":0,"f":"write","value":3,"call":1,"return":2}\n',
    )
    await withLab(
      ['a b.jsonl'],
      async (url) => {
        expect(url.hash).toBe('#film=opened/a-b.jsonl')
        expect(JSON.parse(await read('opened/a-b.jsonl', url))).toMatchObject({
          // A single write has no result that could be wrong.
          verdicts: [{ property: 'linearizability', status: 'inconclusive' }],
        })
      },
      folder,
    )
  })

  test('a recorded run or a counterexample, also with --open', async () => {
    const folder = temporaryFolder()
    const run = ['run', 'paxos', '--trace', 'paxos run.trace', '--details']
    expect((await quorateIn(folder, ...run)).stderr).toBe('See it in the lab: quorate lab paxos\n')
    await withLab(
      ['paxos run.trace'],
      async (url) => {
        expect(url.hash).toBe('#file=opened/paxos-run.trace')
        expect(await read('opened/paxos-run.trace', url)).toMatch(/^quorate trace/)
      },
      folder,
    )
    const check = ['check', 'raft+two-votes-in-a-term', '--timeouts', 'election=2']
    expect((await quorate(...check)).stderr).toBe(
      `See it in the lab: quorate ${check.join(' ')} --open\n`,
    )
    const opened = spawn(process.execPath, [launcher, ...check, '--open'], { env: withoutScreen })
    const said = await new Promise<string>((resolve) => {
      let text = ''
      opened.stderr.on('data', (more) => {
        text += more
        if (text.includes('Ctrl-C')) resolve(text)
      })
    })
    expect(said).toMatch(/^http:\S+#file=opened\/counterexample\.json\n/m)
    const url = new URL(/^http:\S+/m.exec(said)?.[0] ?? '')
    expect(JSON.parse(await read('opened/counterexample.json', url))).toMatchObject({
      protocol: 'raft+two-votes-in-a-term',
    })
    opened.kill('SIGINT')
    // The verdict is that of the check.
    expect(await once(opened, 'exit')).toEqual([1, null])
  })

  test("a user's protocol, with only the modules that it imports", async () => {
    const folder = temporaryFolder()
    writeFileSync(
      join(folder, 'mine.ts'),
      `import { few } from './few.ts'\n${readFileSync(example, 'utf8')}export const many: number = few`,
    )
    writeFileSync(join(folder, 'few.ts'), 'export const few: number = 3')
    writeFileSync(join(folder, 'secret.ts'), 'export const secret = 1')
    await withLab(
      ['./mine.ts'],
      async (url) => {
        expect(url.hash).toBe('#protocol=./mine.ts')
        const program = await read('own/.%2Fmine.ts', url)
        expect(program).toMatch(/from\s+'\.\.\/own\/quorate\.js'/)
        expect(program).toContain("from '../own/.%2Ffew.ts'")
        expect(await read('own/.%2Ffew.ts', url)).toContain('export const few = 3;')
        expect((await get('own/.%2Fsecret.ts', url)).status).toBe(404)
        // Reloading the page picks up changes to the file.
        writeFileSync(join(folder, 'few.ts'), "import 'lodash'")
        expect(await read('own/.%2Ffew.ts', url)).toContain(
          './few.ts imports lodash: in the browser',
        )
      },
      folder,
    )
  })

  test.for([
    [['moon'], /^quorate: .*moon/],
    [['--nodes', '3'], /^quorate: --nodes 3 of what\?/],
    [['missing.trace'], /^quorate: cannot read 'missing.trace': there is no such file/],
    [['picture.png'], /^quorate: picture.png is not a trace, counterexample, scenario or history/],
    [['lists.edn'], /^quorate: .* check it with quorate transactions lists\.edn/],
    [['raft', '--fault', 'crash:9'], /^quorate: .*crash:9/],
    [['raft', '--export', 'site'], /^quorate: --export writes the whole site.*leave out raft/],
    [['--export', 'site', '--port', '8080'], /'--export <folder>' cannot be used with .*--port/],
    [['--site-url', 'https://example.org'], /^quorate: --site-url applies only to an export/],
    [['--repository-url', 'https://example.org/q'], /^quorate: --repository-url applies only/],
    [['--export', ''], /^quorate: --export needs a folder/],
  ] as const)('%s is refused in one line', async ([words, message]) => {
    const folder = temporaryFolder()
    writeFileSync(join(folder, 'picture.png'), new Uint8Array([137, 80, 78, 71, 0, 1]))
    writeFileSync(join(folder, 'lists.edn'), '{:process 0, :type :ok, :value [[:append 1 5]]}')
    const { exitCode, stderr } = await quorateIn(folder, 'lab', '--no-open', ...words)
    expect(stderr).toMatch(message)
    expect(stderr).toMatch(/^[^\n]+\n$/)
    expect(exitCode).toBe(2)
  })
})

describe("the token of the user's files", () => {
  const refusal = 'The lab needs its token to show your files: open the link'
  const wrongToken = '0'.repeat(32)

  function folderWithFiles(): string {
    const folder = temporaryFolder()
    writeFileSync(
      join(folder, 'history.jsonl'),
      '{"process":0,"f":"write","value":"top-secret","call":1,"return":2}\n',
    )
    writeFileSync(join(folder, 'mine.ts'), `import './few.ts'\n${readFileSync(example, 'utf8')}`)
    writeFileSync(join(folder, 'few.ts'), 'export const few = 3')
    return folder
  }

  test.for([
    ['history.jsonl', ['opened/history.jsonl'], 'opened/other.jsonl'],
    ['./mine.ts', ['own/.%2Fmine.ts', 'own/.%2Ffew.ts'], 'own/.%2Fother.ts'],
  ] as const)('only the token opens %s, or reveals its name', async ([file, paths, missing]) => {
    const look = async (url: URL) => {
      const token = url.searchParams.get('token')
      const headers = { authorization: `token ${token}` }
      for (const path of paths) {
        expect((await fetch(new URL(path, url), { headers })).status).toBe(200)
        expect((await fetch(new URL(`token/${token}/${path}`, url))).status).toBe(200)
      }
      for (const path of [...paths, missing])
        for (const form of [
          path,
          path.replace('o', '%6f'),
          `${path}?token=${wrongToken}`,
          `token/${wrongToken}/${path}`,
          `token//${path}`,
        ]) {
          const response = await fetch(new URL(form, url))
          expect(response.status, form).toBe(401)
          expect(await response.text()).toMatch(new RegExp(`^${refusal}.*\n$`))
        }
      for (const page of ['/', '/lab.html', '/book/', '/manual/', '/sandbox.html'])
        expect((await fetch(new URL(page, url))).status, page).toBe(200)
    }
    await withLab([file], look, folderWithFiles())
  })

  async function newProfile() {
    const browser = await launchChromium()
    onTestFinished(() => browser.close())
    return await browser.newContext({ reducedMotion: 'reduce' })
  }

  test.skipIf(!chromiumFound)(
    `a browser keeps the token out of the address, loads a protocol with it, and shows the line of an error${unlessFound}`,
    async () => {
      const profile = await newProfile()
      const folder = folderWithFiles()
      const look = async (url: URL) => {
        const bare = `${url.origin}/lab.html${url.hash}`
        const visit = async (address: string) => {
          const page = await profile.newPage()
          await page.goto(address)
          return page
        }
        await (await visit(bare)).getByText(refusal).waitFor()
        // The link of an earlier lab must not replace the token.
        for (const address of [url.href, `${url.origin}/?token=${wrongToken}${url.hash}`, bare]) {
          const page = await visit(address)
          await page.locator('.node').first().waitFor()
          expect(page.url()).toBe(bare)
          await page.close()
        }
        expect(await profile.cookies()).toEqual([])
        writeFileSync(join(folder, 'few.ts'), "await import('./' + 'missing.ts')")
        const error = await (await visit(bare)).getByText('cannot be loaded').textContent()
        expect(error).not.toContain(url.searchParams.get('token'))
        // Node.js has `process`, so only the browser can tell the line.
        writeFileSync(join(folder, 'few.ts'), '\nprocess.cwd()')
        await (await visit(bare)).getByText(/in the browser: process .*few\.ts:2$/).waitFor()
        writeFileSync(join(folder, 'mine.ts'), "import { few } from './few.ts'\nexport default few")
        writeFileSync(join(folder, 'few.ts'), '\nexport const few = (')
        await (await visit(bare)).getByText(/SyntaxError.*few\.ts:2/).waitFor()
      }
      await withLab(['./mine.ts'], look, folder)
    },
  )

  test.skipIf(!chromiumFound)(
    `a browser says how to find an endless loop in a protocol${unlessFound}`,
    async () => {
      const page = await (await newProfile()).newPage()
      await page.clock.install()
      const folder = folderWithFiles()
      const look = async (url: URL) => {
        writeFileSync(join(folder, 'few.ts'), 'export const few = 3\nfor (;;);')
        await page.goto(url.href)
        await page.getByText('Simulating the run').first().waitFor()
        const advice = page.getByText('quorate run FILE names the line')
        while ((await advice.count()) === 0) await page.clock.fastForward(20_000)
        expect(await advice.first().isVisible()).toBe(true)
      }
      await withLab(['./mine.ts'], look, folder)
    },
  )

  test.skipIf(!chromiumFound || process.platform !== 'linux')(
    `the browser's arguments have a private file instead of the token${unlessFound} (needs Linux)`,
    async () => {
      const folder = folderWithFiles()
      const record = join(folder, 'arguments')
      writeFileSync(join(folder, 'xdg-open'), `#!/bin/sh\necho "$@" > '${record}'\n`, {
        mode: 0o700,
      })
      const environment = { DISPLAY: ':0', PATH: folder + delimiter + process.env.PATH }
      const lab = start(['lab', 'history.jsonl'], environment, folder)
      onTestFinished(() => void lab.process.kill())
      const words = () => (existsSync(record) ? readFileSync(record, 'utf8') : '')
      await expect.poll(words, { timeout: 60_000 }).toMatch(/^file:\S+\.html\n$/)
      const path = fileURLToPath(words().trim())
      expect(statSync(path).mode & 0o777).toBe(0o600)

      const page = await (await newProfile()).newPage()
      await page.goto(words().trim(), { waitUntil: 'commit' })
      await page.getByText('a recorded history').waitFor()
      expect(page.url()).toMatch(/\/lab\.html#film=opened\/history\.jsonl$/)
      lab.process.kill('SIGINT')
      await lab.result
      expect(existsSync(path)).toBe(false)
    },
  )
})

test.for([
  ['as soon as it listens for the signal', interruptedOnceListening],
  ['while it prints its address', interruptedWhilePrinting('stdout', 'http:')],
] as const)('Ctrl-C stops the lab %s', async ([, environment]) => {
  const { result } = start(['lab', '--no-open'], environment, temporaryFolder())
  expect(await result).toMatchObject({ exitCode: 0, stdout: expect.stringMatching(/^http:/) })
})

test('Ctrl-C during the check of a history ends the command without the lab', async () => {
  const folder = temporaryFolder()
  // Concurrent writes before reads that no order explains: the search takes long.
  const writes = Array.from({ length: 40 }, (_, i) => ({
    process: i,
    f: 'write',
    value: i % 20,
    call: 1,
    return: 2,
  }))
  const reads = [0, 1, 0].map((value, i) => ({
    process: 40,
    f: 'read',
    value,
    call: 3 + 2 * i,
    return: 4 + 2 * i,
  }))
  writeFileSync(
    join(folder, 'hard.jsonl'),
    [...writes, ...reads].map((line) => `${JSON.stringify(line)}\n`).join(''),
  )
  const words = ['lab', 'hard.jsonl', '--no-open']
  expect(await start(words, interruptedOnceListening, folder).result).toEqual({
    exitCode: 130,
    stdout: '',
    stderr: 'quorate: interrupted while checking hard.jsonl\n',
  })
})

describe('quorate lab', () => {
  let lab: ChildProcess
  let url: string

  beforeAll(async () => {
    ;({ lab, url } = await startLab())
  })

  afterAll(async () => expect(await ended(lab)).toEqual([0, null]))

  /** Requests a path verbatim, which `fetch` would normalize. */
  const statusOf = (path: string, options = {}): Promise<number | undefined> =>
    new Promise((resolve, reject) => {
      const { hostname, port } = new URL(url)
      request({ hostname, port, path, ...options }, (response) => {
        response.resume()
        resolve(response.statusCode)
      })
        .on('error', reject)
        .end()
    })

  test('serves the page and its scripts, and forbids loading from other origins', async () => {
    expect(url).toMatch(/^http:\/\/127\.0\.0\.1:\d+\/$/)
    const page = await fetch(url)
    expect(page.headers.get('content-type')).toBe('text/html; charset=utf-8')
    expect(page.headers.get('content-security-policy')).toContain("default-src 'none'")
    const [, program = ''] = /<script [^>]*src="([^"]+)"/.exec(await page.text()) ?? []
    const script = await fetch(new URL(program, url))
    expect(script.headers.get('content-type')).toBe('text/javascript; charset=utf-8')
  })

  test('serves the files that --export writes', async () => {
    const folder = temporaryFolder()
    const { exitCode, stdout } = await quorate('lab', '--export', folder)
    expect(exitCode).toBe(0)
    const paths = readFileSync(join(folder, '.quorate-export'), 'utf8').trim().split('\n')
    expect(stdout).toContain(`Wrote ${paths.length} files`)
    expect(paths).toEqual(expect.arrayContaining(['index.html', 'lab.html', 'book/index.html']))
    for (const path of paths) {
      const served = await fetch(new URL(path.replace(/index\.html$/, ''), url))
      expect(served.headers.get('content-type'), path).not.toBe('application/octet-stream')
      expect(readFileSync(join(folder, path)).equals(await served.bytes()), path).toBe(true)
    }
  })

  test('an export uses the addresses of the site and the repository, and has a preview image of 1200 by 630', async () => {
    const folder = temporaryFolder()
    const words = ['lab', '--export', folder, '--site-url', 'https://example.org/q']
    const repository = 'https://example.org/me/quorate'
    expect(await quorate(...words, '--repository-url', repository)).toMatchObject({ exitCode: 0 })
    const read = (page: string) => readFileSync(join(folder, page), 'utf8')
    for (const page of ['index.html', 'lab.html', 'book/raft.html', 'manual/index.html'])
      expect(read(page), page).toMatch(
        /og:title.*og:description.*og:image" content="https:\/\/example.org\/q\/preview.png"/s,
      )
    expect(read('index.html')).toContain(`href="${repository}">Source</a>`)
    expect(read('manual/install.html')).toContain(`git+${repository}.git`)
    expect(read('introduction.html')).toContain(`href="${repository}">example.org/me/quorate</a>`)
    expect(read('introduction.html')).toContain('<a href="https://example.org/q/book/index.html">')
    const image = readFileSync(join(folder, 'preview.png'))
    expect([image.readUInt32BE(16), image.readUInt32BE(20)]).toEqual([1200, 630])
  })

  test('rejects other paths, hosts and methods', async () => {
    expect(await statusOf('/index.html?embed=1')).toBe(200)
    for (const path of ['/../package.json', '/..%2f..%2fpackage.json', '/%', '//etc/passwd', '/x'])
      expect(await statusOf(path)).toBe(404)
    expect(await statusOf('/', { headers: { host: 'other.example' } })).toBe(403)
    expect(await statusOf('/', { method: 'POST' })).toBe(405)
  })

  test('a port in use gets a one-line error', async () => {
    const second = spawn(process.execPath, [launcher, 'lab', '--port', new URL(url).port])
    const [text] = await once(second.stderr, 'data')
    expect(String(text)).toMatch(/^quorate: port \d+ is in use: choose another, [^\n]+\n$/)
    expect(await once(second, 'exit')).toEqual([2, null])
  })
})
