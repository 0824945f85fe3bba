// Sells numbered seats. It has a bug: two buyers can get the same seat.
import { createServer } from 'node:http'
import pg from 'pg'

const pool = new pg.Pool({ connectionString: process.env.DATABASE_URL })
// Without these listeners, a broken connection would end the process.
pool.on('error', () => {}).on('connect', (db) => db.on('error', () => {}))

async function sell(buyer: string): Promise<number> {
  const db = await pool.connect()
  try {
    await db.query('BEGIN')
    const { rows } = await db.query('SELECT next FROM seats')
    const seat = rows[0].next
    await db.query('UPDATE seats SET next = $1', [seat + 1])
    await db.query('INSERT INTO tickets VALUES ($1, $2)', [buyer, seat])
    await db.query('COMMIT')
    db.release()
    return seat
  } catch (error) {
    // Closing the connection rolls its transaction back.
    db.release(true)
    throw error
  }
}

createServer((request, response) => {
  sell(request.url?.slice(1) ?? '').then(
    (seat) => response.end(String(seat)),
    (error) => response.writeHead(500).end(error.message),
  )
}).listen(Number(process.env.PORT))
