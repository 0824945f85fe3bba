import { createHmac } from 'node:crypto'
import { existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { freePort } from '@quorate/jobs/testing/redis-server'
import { temporaryFolder } from '@quorate/operating-system/testing/temporary-folder'
import { expect, onTestFinished, test } from 'vitest'
import { quorate, start } from '../testing/command.ts'
import { refusal } from '../testing/short-run.ts'

async function dataDirectory(...lines: string[]) {
  const folder = temporaryFolder()
  const port = `rpcport=${await freePort()}`
  writeFileSync(
    join(folder, 'bitcoin.conf'),
    ['regtest=1', '[regtest]', 'listen=0', port, ...lines].join('\n'),
  )
  const flag = `-datadir=${folder}`
  return { folder, flag, cli: (...words: string[]) => quorate('bitcoin-cli', flag, ...words) }
}

test('bitcoin-cli drives the node, with the output and exit codes of Bitcoin Core', async () => {
  const hash = createHmac('sha256', 'salt').update('secret').digest('hex')
  const { folder, flag, cli } = await dataDirectory(`rpcauth=alice:salt$${hash}`)
  const node = start(['bitcoind', flag])
  onTestFinished(() => void node.process.kill())
  expect(await cli('-rpcwait', 'getnewaddress')).toMatchObject({
    exitCode: 18,
    stderr: expect.stringMatching(/^error code: -18\nerror message:\nNo wallet is loaded/),
  })
  // The name is a string, though it reads as a number.
  expect((await cli('createwallet', '7')).stdout).toBe('{\n  "name": "7"\n}\n')
  const { blocks } = JSON.parse((await cli('-rpcwallet=7', '-generate', '101')).stdout)
  expect((await cli('-named', 'getblockhash', 'height=1')).stdout).toBe(`${blocks[0]}\n`)
  expect((await cli('-rpcuser=alice', '-rpcpassword=secret', 'getbalance')).stdout).toBe(
    '50.00000000\n',
  )
  expect(await cli('-rpcuser=alice', '-rpcpassword=wrong', 'getbalance')).toMatchObject({
    exitCode: 1,
  })
  const withPassword = (input: Buffer) => {
    const client = start(['bitcoin-cli', flag, '-rpcuser=alice', '-stdinrpcpass', 'getbalance'])
    client.process.stdin?.end(input)
    return client.result
  }
  expect((await withPassword(Buffer.from('\ufeffsecret\r\n', 'utf16le'))).stdout).toBe(
    '50.00000000\n',
  )
  expect(refusal(await withPassword(Buffer.from('sécret', 'latin1')))).toContain(
    'the standard input is not UTF-8 text',
  )
  expect((await cli('getblockfilter', blocks[0])).stderr).toContain('Index is not enabled')
  expect((await cli('-getinfo')).stdout).toMatch(
    /Blocks: 101\n.*Wallet: 7\n.*Balance: 50.00000000\n/s,
  )
  await cli('createwallet', '')
  expect((await cli('getbalance')).stderr).toContain('write -rpcwallet=NAME')
  expect((await cli('-getinfo')).stdout).toContain('Balances\n50.00000000 7\n 0.00000000 ""\n')
  await cli('stop')
  expect(await node.result).toMatchObject({
    exitCode: 0,
    stderr: '',
    stdout: expect.stringContaining('Done loading'),
  })
  expect(existsSync(join(folder, 'regtest/.cookie'))).toBe(false)
  expect((await cli('uptime')).stderr).toContain('Could not connect to the server')
})

test('-daemon returns once the node answers, or with the reason why it cannot start', async () => {
  const { folder, flag, cli } = await dataDirectory('daemon=1')
  expect(await quorate('bitcoind', flag)).toMatchObject({ exitCode: 0, stderr: '' })
  const pidFile = join(folder, 'regtest/bitcoind.pid')
  const pid = Number(readFileSync(pidFile, 'utf8'))
  try {
    expect((await cli('getblockcount')).stdout).toBe('0\n')
    expect(refusal(await quorate('bitcoind', flag))).toContain(`in use by process ${pid}`)
  } finally {
    process.kill(pid)
  }
  await expect.poll(() => existsSync(pidFile), { timeout: 30_000 }).toBe(false)
})

test('a restart loads the wallets that -wallet or load_on_startup name, and the log follows the chain', async () => {
  const { flag, cli } = await dataDirectory()
  const during = async (flags: string[], act: () => Promise<unknown>) => {
    const node = start(['bitcoind', flag, ...flags])
    onTestFinished(() => void node.process.kill())
    const wallets = JSON.parse((await cli('-rpcwait', 'listwallets')).stdout)
    await act()
    await cli('stop')
    return { wallets, log: (await node.result).stdout }
  }
  const { log } = await during([], async () => {
    await cli('createwallet', 'plain')
    const { blocks } = JSON.parse((await cli('-generate', '2')).stdout)
    await cli('invalidateblock', blocks[1])
    await cli('-named', 'createwallet', 'marked', 'load_on_startup=true')
  })
  expect(log).toMatch(
    /UpdateTip: new best=\w+ height=2\n.*InvalidChainFound: invalid block=\w+ {2}height=2\n/,
  )
  const walletsWith = async (...flags: string[]) => (await during(flags, async () => {})).wallets
  expect(await walletsWith()).toEqual(['marked'])
  expect(await walletsWith('-wallet=plain')).toEqual(['plain', 'marked'])
  expect(await walletsWith('-nowallet')).toEqual([])
})

test("a directory with Bitcoin Core's blocks is refused", async () => {
  const { folder, flag } = await dataDirectory()
  mkdirSync(join(folder, 'regtest/blocks'), { recursive: true })
  writeFileSync(join(folder, 'regtest/blocks/blk00000.dat'), '')
  expect(refusal(await quorate('bitcoind', flag))).toContain("has Bitcoin Core's files")
})

test('-blocknotify and -walletnotify run their commands, with the name of the wallet as text', async () => {
  const { folder, flag, cli } = await dataDirectory()
  const [blocks, payments] = [join(folder, 'blocks.txt'), join(folder, 'payments.txt')]
  const node = start([
    'bitcoind',
    flag,
    `-blocknotify=echo %s >> ${blocks}`,
    `-walletnotify=for word in %w "<%w>" '<%w>' %h %b; do echo "$word"; done >> ${payments}`,
  ])
  onTestFinished(() => void node.process.kill())
  const name = `a  'b' "c" $(exit) \`exit\`; %s *`
  await cli('-rpcwait', 'createwallet', name)
  const [block] = JSON.parse((await cli('-generate')).stdout).blocks
  const textOf = (path: string) => () => existsSync(path) && readFileSync(path, 'utf8')
  await expect.poll(textOf(blocks), { timeout: 30_000 }).toBe(`${block}\n`)
  await expect
    .poll(textOf(payments), { timeout: 30_000 })
    .toBe([name, `<${name}>`, `<${name}>`, 1, block, ''].join('\n'))
})

test('an unknown flag is named as it was written', async () => {
  const { flag } = await dataDirectory()
  expect(refusal(await quorate('bitcoind', flag, '-nosuchflag'))).toContain('-nosuchflag is not')
})
