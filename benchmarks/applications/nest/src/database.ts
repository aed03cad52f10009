import mongoose from 'mongoose';
import { env } from './common.js';

await mongoose.connect(env.DATABASE_URL);

export const Order = mongoose.model('Order', new mongoose.Schema({ product: Number, isPaid: Boolean }));
export const Item = mongoose.model('Item', new mongoose.Schema({ product: Number, reserved: Number }));
