import crypto, { type KeyExportOptions, type KeyObject } from 'node:crypto';
import { randomBytes } from '../globals/randomness.js';
import type { SimulatedProcess } from '../process/simulated-process.js';

/** Object identifiers in DER, from RFC 8018, appendix C. */
const PBES2 = '06092a864886f70d01050d';
const PBKDF2 = '06092a864886f70d01050c';
const HMAC_SHA256 = '06082a864886f70d0209';
const CIPHERS: Readonly<Record<string, string>> = {
  'aes-128-cbc': '0609608648016503040102',
  'aes-192-cbc': '0609608648016503040116',
  'aes-256-cbc': '060960864801650304012a',
  'des-ede3-cbc': '06082a864886f70d0307',
};
const [INTEGER, OCTETS, NULL, SEQUENCE] = [0x02, 0x04, 0x05, 0x30];
const ITERATIONS = 2048;

/** Exports a private key under a passphrase as OpenSSL does, but with the process's randomness. The options are valid. */
export function exportEncryptedKey(
  process: SimulatedProcess,
  key: KeyObject,
  { type, format, cipher, passphrase = '' }: KeyExportOptions<'pem' | 'der'>,
): string | Buffer {
  const { name, keyLength, ivLength } = crypto.getCipherInfo(cipher!)!;
  const cipherId = CIPHERS[name];
  if (cipherId === undefined) throw process.refuse(`a private key that is encrypted with ${name}`, 'use aes-256-cbc');
  const iv = randomBytes(process, ivLength!);
  const salt = iv.subarray(0, 8);
  const encrypt = (secret: Buffer): Buffer => {
    const stream = crypto.createCipheriv(name, secret.subarray(0, keyLength), iv);
    return Buffer.concat([stream.update(key.export({ type, format: 'der' })), stream.final()]);
  };
  if (type !== 'pkcs8') {
    // The traditional format derives its secret with EVP_BytesToKey.
    const md5 = (last: Buffer | '') => crypto.createHash('md5').update(last).update(passphrase).update(salt).digest();
    const headers = `Proc-Type: 4,ENCRYPTED\nDEK-Info: ${`${name},${iv.toString('hex')}`.toUpperCase()}\n\n`;
    return pem(type === 'pkcs1' ? 'RSA' : 'EC', headers, encrypt(Buffer.concat([md5(''), md5(md5(''))])));
  }
  const hash = der(SEQUENCE, HMAC_SHA256, der(NULL));
  const derivation = der(SEQUENCE, der(OCTETS, salt.toString('hex')), der(INTEGER, hex(ITERATIONS)), hash);
  const encryption = der(SEQUENCE, cipherId, der(OCTETS, iv.toString('hex')));
  const scheme = der(SEQUENCE, PBES2, der(SEQUENCE, der(SEQUENCE, PBKDF2, derivation), encryption));
  const data = encrypt(crypto.pbkdf2Sync(passphrase, salt, ITERATIONS, keyLength, 'sha256'));
  const bytes = Buffer.from(der(SEQUENCE, scheme, der(OCTETS, data.toString('hex'))), 'hex');
  return format === 'der' ? bytes : pem('ENCRYPTED', '', bytes);
}

/** Encodes a DER element. The parts and the result are hexadecimal. */
function der(tag: number, ...parts: string[]): string {
  const content = parts.join('');
  const length = content.length / 2;
  return hex(tag) + (length < 0x80 ? '' : hex(0x80 + hex(length).length / 2)) + hex(length) + content;
}

function hex(value: number): string {
  return value.toString(16).padStart(value < 0x100 ? 2 : 4, '0');
}

function pem(kind: string, headers: string, bytes: Buffer): string {
  const lines = bytes.toString('base64').replaceAll(/.{1,64}/g, '$&\n');
  return `-----BEGIN ${kind} PRIVATE KEY-----\n${headers}${lines}-----END ${kind} PRIVATE KEY-----\n`;
}
