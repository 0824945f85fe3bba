import { once } from 'node:events'
import { setTimeout as sleep } from 'node:timers/promises'
import { errorCodeOf, keepAlive, recordExit } from '../recording.mjs'

/** A case whose process gets SIGTERM after `prepare` has run. */
const terminated = (prepare) => ({
  program({ log }) {
    recordExit(log)
    prepare(log, keepAlive())
  },
})

/** A case whose process runs `act`, and gets no signal from outside. */
const asked = (act) => ({
  program({ log, whenAsked }) {
    recordExit(log)
    const release = keepAlive()
    whenAsked(() => act(log, release))
  },
  run: (_, peer) => peer.ask(),
})

const killsItself = (...signal) =>
  asked((log) => {
    log('before')
    process.kill(process.pid, ...signal)
    log('after')
  })

export const exiting = {
  'without a listener for SIGTERM, no code runs': terminated((log) => {
    process.on('SIGINT', () => log('SIGINT'))
  }),

  'the arguments and the order of listeners': terminated((log, release) => {
    process.on('SIGTERM', function (...args) {
      log(`on ${JSON.stringify(args)} ${this === process}`)
      setImmediate(() => log('immediate'))
      queueMicrotask(() => log('microtask'))
      process.nextTick(() => log('tick'))
    })
    process.once('SIGTERM', () => log(`once, ${process.listenerCount('SIGTERM')} left`))
    process.prependListener('SIGTERM', () => log('prepended'))
    process.addListener('SIGTERM', release)
  }),

  'a removed listener does not catch the signal': terminated((log) => {
    const listener = () => log('removed')
    process.on('SIGTERM', listener).off('SIGTERM', listener)
    process.on('SIGTERM', listener).on('SIGTERM', listener).removeAllListeners('SIGTERM')
  }),

  'a listener that remains catches the signal': terminated((log, release) => {
    const listener = () => log('removed')
    process.on('SIGTERM', listener).off('SIGTERM', listener)
    process.on('SIGTERM', listener).on('SIGTERM', release).off('SIGTERM', listener)
  }),

  'after once, a second signal ends the process': terminated((log) => {
    process.once('SIGTERM', (signal) => {
      log('once')
      process.kill(process.pid, signal)
      log('after')
    })
  }),

  'clean up, remove the listener and send the signal again, as NestJS does': terminated((log) => {
    const signals = ['SIGTERM', 'SIGINT', 'SIGHUP', 'SIGUSR2', 'SIGSEGV', 'SIGABRT']
    async function cleanUp(signal) {
      await sleep(5)
      log(`cleaned up after ${signal}`)
      for (const one of signals) process.removeListener(one, listener)
      process.kill(process.pid, signal)
      log('after')
    }
    const listener = (signal) => void cleanUp(signal)
    for (const signal of signals) process.on(signal, listener)
  }),

  'a process whose listener never exits keeps working until it is killed': {
    program({ log, whenAsked }) {
      recordExit(log)
      keepAlive()
      process.on('SIGTERM', () => log('SIGTERM'))
      whenAsked(() => log('alive'))
    },
    async run(_, peer) {
      peer.terminate()
      await peer.logged('SIGTERM')
      await sleep(20)
      peer.ask()
      await peer.logged('alive')
      peer.endGracePeriod()
    },
  },

  'a listener does not keep the process alive': asked((log, release) => {
    process.on('SIGTERM', () => log('SIGTERM'))
    release()
  }),

  'process.kill sends SIGTERM by default': killsItself(),
  'process.kill with SIGINT': killsItself('SIGINT'),
  'process.kill with SIGKILL': killsItself('SIGKILL'),
  'process.kill with the number of SIGHUP': killsItself(1),

  'a signal to itself reaches the listener later, once for each call': asked(
    async (log, release) => {
      process.on('SIGUSR2', (...args) => log(args))
      process.on('SIGTERM', (...args) => log(args))
      for (const signal of ['SIGUSR2', 'SIGUSR2', 'SIGTERM']) log(process.kill(process.pid, signal))
      process.nextTick(() => log('tick'))
      queueMicrotask(() => log('microtask'))
      await once(process, 'SIGTERM')
      release()
    },
  ),

  'signals that are ignored unless they have a listener': asked(async (log, release) => {
    for (const signal of [0, 'SIGPIPE', 'SIGWINCH', 'SIGCHLD', 'SIGURG', 'SIGCONT', 'SIGXFSZ'])
      log(`${signal} ${process.kill(process.pid, signal)}`)
    await sleep(5)
    for (const signal of ['SIGPIPE', 'SIGWINCH']) {
      const received = once(process, signal)
      process.kill(process.pid, signal)
      log(await received)
    }
    release()
  }),

  'process.emit calls the listeners, and sends no signal': asked((log, release) => {
    log(process.emit('SIGTERM'))
    process.on('SIGTERM', (...args) => log(JSON.stringify(args)))
    log(process.emit('SIGTERM'))
    release()
  }),

  'signals that do not exist or cannot be caught': asked(async (log, release) => {
    for (const signal of ['SIGNOTHING', 'sigterm', 1000])
      log(await errorCodeOf(() => process.kill(process.pid, signal)))
    for (const signal of ['SIGKILL', 'SIGSTOP', 'SIGNOTHING'])
      log(await errorCodeOf(() => process.on(signal, () => {})))
    release()
  }),
}
