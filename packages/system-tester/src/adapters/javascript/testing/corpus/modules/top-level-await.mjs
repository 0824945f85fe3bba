import { setTimeout as sleep } from 'node:timers/promises'

export const value = await sleep(1, 'awaited')
