/** Refuses a query to a consumer that has another database than its group, because the answer would lack records. */
import { AppError } from '@muster/service-host';
import { type CanActivate, Injectable } from '@nestjs/common';
import { DatabaseGate } from './database-gate.js';

@Injectable()
export class GroupDatabaseGuard implements CanActivate {
  constructor(private readonly gate: DatabaseGate) {}

  canActivate(): boolean {
    const { conflict } = this.gate;
    if (conflict !== null) throw new AppError('DATABASE_DOWN', conflict, { statusCode: 503 });
    return true;
  }
}
