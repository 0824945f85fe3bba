// Markers need FIFO channels (Lai and Yang 1987). If a marker overtakes a coin, the snapshot misses that coin.
import { defineProtocol } from 'quorate'
import { declaration } from './chandy-lamport.ts'

export default defineProtocol({
  ...declaration,
  name: 'chandy-lamport-unordered',
  channels: 'reliable',
})
